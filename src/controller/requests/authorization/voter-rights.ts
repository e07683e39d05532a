/**
 * Decides whether the client of a connection may act as a voter. A forged vote or acknowledgement
 * could break consensus. As in Kafka the client needs CLUSTER_ACTION. Brokers have that too, so
 * `quorate.voter.principals` can restrict it further.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import { Refusal } from "../../../base/refusal.ts";
import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { Replica } from "../../../raft/replica.ts";
import { allows, decidingRule } from "../../../state/acls/standard-authorizer.ts";
import type { ControllerConfig } from "../../config/controller-config.ts";
import { listenerProperty } from "../../config/properties/listeners.ts";
import {
  VOTER_PRINCIPALS_PROPERTY,
  voterPrincipalProblem,
} from "../../config/properties/voter-principals.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import { isHosted } from "../../quorum/hosted-quorum.ts";
import { onCluster } from "./authorization.ts";
import type { Caller } from "./caller.ts";
import type { ConnectionClient } from "./callers.ts";

/** The metadata of a controller. Null while it is unformatted or recovers. */
export type LocalState = {
  readonly metadata: LocalMetadata;
  readonly replica: Pick<Replica, "isRefetching">;
} | null;

/**
 * False while the state is missing, or is built again from old records and may contain what was
 * revoked long ago.
 */
export function isUsable(state: LocalState): state is NonNullable<LocalState> {
  return state !== null && !state.metadata.log.isRebuilding && !state.replica.isRefetching;
}

/**
 * Why the client must not act as the voter `voterId`, or null if it may. With a null `voterId` the
 * question is whether it may act as a controller at all. Needs no leader.
 */
export function voterRefusal(
  config: ControllerConfig,
  state: LocalState,
  client: ConnectionClient,
  voterId: number | null,
): Refusal | null {
  const problem = identityProblem(config, client, voterId);
  if (problem !== null) return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, problem);
  const { principal } = client;
  if (!config.authorizerEnabled || config.superUsers.has(principal)) return null;
  if (isUsable(state)) {
    const { metadata } = state;
    // After a restart of all voters none knows what is committed until they have elected a leader.
    const isKnown = metadata.committedEndOffset > 0;
    const view = isKnown ? metadata.committedView() : metadata.view();
    const rule = decidingRule(view, config, client, onCluster(AclOperation.CLUSTER_ACTION));
    if (allows(rule) && (isKnown || rule.kind === "acl")) return null;
    if (isKnown) {
      const message = `${principal} needs CLUSTER_ACTION permission to act as a voter.`;
      return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message);
    }
  }
  const message = `The ACLs are not known yet, and ${principal} is not in super.users.`;
  return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, message);
}

function identityProblem(
  { voterPrincipals, listenerSecurity, properties }: ControllerConfig,
  { principal, listener, proof }: ConnectionClient,
  voterId: number | null,
): string | null {
  if (listener === null) {
    return "Only voters can take part in elections, over the internal link between controllers.";
  }
  if (proof === "pending") return "The connection has not authenticated.";
  // A broker or an administrator can obtain a token for any principal.
  if (proof === "access-token" || proof === "delegation-token") {
    return "A connection that has authenticated with a token cannot act as a voter.";
  }
  // Controllers present their certificate whenever a listener requests one.
  const clientAuth = proof === "none" && listenerProperty(properties, listener, "ssl.client.auth");
  const isTls = listenerSecurity.get(listener)?.securityProtocol === "SSL";
  if (isTls && clientAuth && clientAuth.toLowerCase() === "requested") {
    return "A client without a certificate cannot act as a voter.";
  }
  return voterPrincipalProblem(voterPrincipals, principal, voterId);
}

/**
 * Why the caller must not change the SCRAM credentials of a user, or null. A broker can forward
 * requests in any name and grant itself any permission. It could otherwise set a password for the
 * principal of a voter, and then vote.
 */
export function voterCredentialRefusal(
  { voterPrincipals }: ControllerConfig,
  caller: Caller,
  user: string,
): Refusal | null {
  const principal = `User:${user}`;
  if (caller.kind !== "connection" || ![...voterPrincipals.values()].includes(principal)) {
    return null;
  }
  const isOwner = caller.principal === principal && hasOwnCredentials(caller);
  if (isOwner && caller.forwardedBy === null) return null;
  const message = `${principal} is in ${VOTER_PRINCIPALS_PROPERTY}. Change its credentials over HTTP, or as that user with --bootstrap-controller.`;
  return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message);
}

/** False for both kinds of token, which others can obtain in the name of the principal. */
function hasOwnCredentials(caller: Extract<Caller, { kind: "connection" }>): boolean {
  return caller.mayRequestTokens && caller.hasAccessToken !== true;
}

const HOSTED_CONTROLLERS = new Refusal(
  ErrorCode.INVALID_REQUEST,
  "The host of this quorum registers its controllers.",
);

/**
 * Why the caller must not register a controller, or null. Tools connect to the registered
 * endpoints, so a broker could otherwise receive their passwords, also that of a voter, or lead
 * them to the bridge of another cluster.
 */
export function controllerRegistrationRefusal(
  { config, document }: Pick<Settings, "config" | "document">,
  caller: Caller,
  controllerId: number,
): Refusal | null {
  const { voterPrincipals } = config;
  if (caller.kind !== "connection") return null;
  if (isHosted(document) && caller.hasAccessToken === true) return HOSTED_CONTROLLERS;
  if (voterPrincipals.size === 0) return null;
  const problem = hasOwnCredentials(caller)
    ? voterPrincipalProblem(voterPrincipals, caller.principal, controllerId)
    : `With ${VOTER_PRINCIPALS_PROPERTY}, a controller needs a password or a certificate to register.`;
  return problem === null ? null : new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, problem);
}

/**
 * Why the caller must not change the voters, or null. A broker can forward requests in any name.
 */
export function voterChangeRefusal(
  { voterPrincipals }: ControllerConfig,
  caller: Caller,
): Refusal | null {
  if (caller.kind !== "connection" || voterPrincipals.size === 0 || caller.forwardedBy === null)
    return null;
  const message = `With ${VOTER_PRINCIPALS_PROPERTY}, a broker cannot forward a change of the voters. Use --bootstrap-controller, or \`quorate voter\`.`;
  return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message);
}
