/**
 * The properties that protect a cluster, and that must therefore be equal on all its controllers.
 */

import type { ControllerConfig } from "./controller-config.ts";
import { listenerPrefix, listenerProperty, usesSasl, usesTls } from "./properties/listeners.ts";
import { staticVoters } from "./properties/node-config.ts";
import { VOTER_PRINCIPALS_PROPERTY } from "./properties/voter-principals.ts";

/**
 * Returns a normalized JSON value for each property, so that settings with the same effect compare
 * equal. No value is derived from a secret, because a peer could use its digest to guess the
 * secret.
 */
export function protectiveProperties(config: ControllerConfig): ReadonlyMap<string, unknown> {
  const { properties } = config;
  return new Map<string, unknown>([
    ["authorizer.class.name", config.authorizerEnabled],
    ["super.users", [...config.superUsers].sort()],
    ["allow.everyone.if.no.acl.found", config.allowEveryoneIfNoAclFound],
    ["quorate.http.authentication.required", config.httpAuthenticationRequired],
    ["quorate.broker.truncation.enable", config.brokerTruncationEnable],
    ["quorate.survivor.election.enable", config.survivorElectionEnable],
    ["delete.topic.enable", config.deleteTopicEnable],
    ["min.insync.replicas", Number(properties.get("min.insync.replicas") ?? 1)],
    [
      "unclean.leader.election.enable",
      properties.get("unclean.leader.election.enable")?.toLowerCase() === "true",
    ],
    ["delegation.token.secret.key", config.delegationTokenSecretKey !== null],
    ["delegation.token.max.lifetime.ms", String(config.delegationTokenMaxLifetimeMs)],
    ["delegation.token.expiry.time.ms", String(config.delegationTokenExpiryTimeMs)],
    ...(config.listenerSecurity.size === 0 ? [] : ofListeners(config)),
  ]);
}

function* ofListeners(config: ControllerConfig): Generator<[string, unknown]> {
  const { properties } = config;
  const listeners = [...config.listenerSecurity.values()];
  yield [VOTER_PRINCIPALS_PROPERTY, [...config.voterPrincipals].sort(([a], [b]) => a - b)];
  // Compare only the IDs, because controllers may reach the same voter at different addresses.
  yield ["controller.quorum.voters", staticVoters(properties).map(({ id }) => id)];
  yield [
    "listener.security.protocol.map",
    listeners.map(({ name, securityProtocol }) => `${name}:${securityProtocol}`).sort(),
  ];
  for (const { name, securityProtocol, mechanisms } of listeners) {
    const prefix = listenerPrefix(name);
    const setting = (key: string) => listenerProperty(properties, name, key);
    yield [`${prefix}sasl.enabled.mechanisms`, [...mechanisms.keys()].sort()];
    const options = [...(mechanisms.get("PLAIN")?.options.keys() ?? [])];
    const users = options.filter((option) => option.startsWith("user_"));
    yield [`${prefix}plain.sasl.jaas.config`, users.sort()];
    if (!usesTls(securityProtocol)) continue;
    // As in Kafka, a SASL listener ignores ssl.client.auth unless it has the listener's prefix.
    const clientAuth = usesSasl(securityProtocol)
      ? properties.get(`${prefix}ssl.client.auth`)
      : setting("ssl.client.auth");
    yield [`${prefix}ssl.client.auth`, clientAuth?.toLowerCase() || "none"];
    yield [
      `${prefix}ssl.principal.mapping.rules`,
      setting("ssl.principal.mapping.rules") ?? "DEFAULT",
    ];
  }
}
