/**
 * Refuses properties that Quorate cannot honour, mostly Java plug-ins. Ignoring them would silently
 * remove a protection, so the controller does not start.
 */

import { trimJava } from "../../../state/java/java-text.ts";
import {
  controllerListenerNames,
  controllerListeners,
  type Listener,
  type Properties,
  splitProperty,
  usesSasl,
  usesTls,
} from "./listeners.ts";
import { HTTP_LISTENER_PROPERTY, HTTPS_PREFIX } from "./node-config.ts";

const SECURITY = "org.apache.kafka.common.security";

interface PlugIn {
  /** The standard classes that we accept, because Quorate behaves the same way. */
  readonly accepted: readonly string[];
  /** For any other class: what the cluster would lose, and what to use instead. */
  readonly advice: string;
}

const POLICIES =
  "Express its rules with `quorate policy set` (docs/operating/policies.md), as soon as no Apache controller is a voter.";
const OWN_LOGIN =
  "Without it, the controller cannot obtain its credentials for other controllers. Put a password into sasl.jaas.config, directly or with a config provider, or use client certificates.";
const OWN_CRYPTOGRAPHY =
  "Without it, TLS uses Node's OpenSSL, and none of its algorithms, keys or checks of certificates. Use JKS, PKCS12 or PEM stores, and restrict ssl.enabled.protocols and ssl.cipher.suites.";

function plugIn(advice: string, ...accepted: string[]): PlugIn {
  return { accepted, advice };
}

/** The properties that name Java classes. */
export const CLASS_PROPERTIES: ReadonlyMap<string, PlugIn> = new Map(
  Object.entries({
    "alter.config.policy.class.name": plugIn(
      `Without it, its rules for changes of configs no longer apply, because brokers do not run this policy. ${POLICIES}`,
    ),
    "create.topic.policy.class.name": plugIn(
      `Without it, its rules for new topics no longer apply, because brokers do not run this policy. ${POLICIES}`,
    ),
    "client.quota.callback.class": plugIn(
      "Without it, its quotas no longer limit the creation and deletion of partitions. Set controller_mutation_rate as a client quota. Brokers can keep the class for their other quotas.",
    ),
    "principal.builder.class": plugIn(
      "Without it, clients of the controller listeners get Kafka's default principals, which ACLs and super.users may not match. Use ssl.principal.mapping.rules. Brokers can keep the class if it serializes principals as Kafka's default does.",
      `${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`,
    ),
    "sasl.client.callback.handler.class": plugIn(
      OWN_LOGIN,
      `${SECURITY}.authenticator.SaslClientCallbackHandler`,
    ),
    "sasl.login.callback.handler.class": plugIn(OWN_LOGIN),
    "sasl.login.class": plugIn(OWN_LOGIN, `${SECURITY}.authenticator.DefaultLogin`),
    "sasl.server.callback.handler.class": plugIn(
      "Without it, the controller listener does not check logins against your user directory. Use SCRAM credentials, PLAIN users in sasl.jaas.config, or client certificates. Other listeners of the brokers can keep the class.",
      `${SECURITY}.plain.internals.PlainServerCallbackHandler`,
    ),
    "security.providers": plugIn(OWN_CRYPTOGRAPHY),
    "ssl.engine.factory.class": plugIn(OWN_CRYPTOGRAPHY, `${SECURITY}.ssl.DefaultSslEngineFactory`),
    "ssl.provider": plugIn(OWN_CRYPTOGRAPHY, "SunJSSE"),
  }),
);

/** Throws a RangeError for the first property that is refused. */
export function refuseUnsupported(properties: Properties): void {
  const [message] = unsupportedProperties(properties).values();
  if (message !== undefined) throw new RangeError(message);
}

/** The error message for each property that is refused. An empty value counts as unset. */
export function unsupportedProperties(properties: Properties): Map<string, string> {
  const messages = new Map<string, string>();
  const listeners = controllerListenerNames(properties);
  for (const [name, text] of properties) {
    const { key } = splitProperty(name.replace(HTTPS_PREFIX, ""), listeners);
    const value = trimJava(text);
    const reason = value === "" ? null : refusalOf(key, value);
    if (reason === null || isOnlyForBrokers(properties, name)) continue;
    messages.set(name, `Unsupported property ${name}: ${reason}`);
  }
  return messages;
}

/** Whether Kafka would load the class in the unprefixed property `name`, given these listeners. */
export function usesClass(
  name: string,
  listeners: readonly Listener[],
  hasHttps: boolean,
): boolean {
  const protocols = listeners.map(({ securityProtocol }) => securityProtocol);
  if (name.startsWith("ssl.")) return hasHttps || protocols.some(usesTls);
  if (name === "sasl.client.callback.handler.class") return protocols.some(usesSasl);
  // Kafka reads the other SASL classes only when they are prefixed with a listener and a mechanism.
  return !name.startsWith("sasl.");
}

/** A properties file that is shared with brokers can name classes that only their listeners use. */
function isOnlyForBrokers(properties: Properties, name: string): boolean {
  const names = controllerListenerNames(properties);
  if (names.length === 0) return false;
  const { listener } = splitProperty(name, names);
  if (listener !== null) return !names.includes(listener);
  const hasHttps = /^\s*https:/i.test(properties.get(HTTP_LISTENER_PROPERTY) ?? "");
  return !usesClass(name, controllerListeners(properties).listeners, hasHttps);
}

function refusalOf(key: string, value: string): string | null {
  const known = CLASS_PROPERTIES.get(key);
  if (known?.accepted.includes(value) === false)
    return `Quorate cannot run the Java code ${value}. ${known.advice}`;
  switch (key) {
    case "config.providers":
      return "only `quorate format` and `quorate controller` read config providers. Give the values directly.";
    case "delegation.token.master.key":
      return "use its current name, delegation.token.secret.key.";
    case "zookeeper.metadata.migration.enable":
      if (value.toLowerCase() === "false") return null;
      return "complete the migration from ZooKeeper with Apache controllers first.";
    default:
      return null;
  }
}
