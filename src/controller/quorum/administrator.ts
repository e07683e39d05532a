/**
 * A cluster that requires access tokens always has an administrator, like etcd's root user: the principal of its first token.
 * That principal keeps one token that does not expire, and its tokens have all permissions. So neither a property, an ACL, a
 * revocation nor an expiry leaves a cluster in which no token can be created.
 */

import type { Steps } from "../../base/steps.ts";
import type { AccessTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { FormatDocument } from "../api/api.ts";
import type { ControllerConfig } from "./controller-config.ts";
import type { EventLog } from "./event-log.ts";
import type { Operation } from "./operation-queue.ts";

/** Also the administrator of a cluster that was created without authentication. */
export const DEFAULT_ADMIN_PRINCIPAL = "User:admin";

interface AdministeredCluster {
  readonly config: ControllerConfig;
  readonly document: FormatDocument;
}

interface ActiveQuorum extends AdministeredCluster {
  readonly events: EventLog;
  readonly isActive: boolean;
  view(): MetadataView;
  schedule(operation: Operation, nowMs: number): void;
}

/** The principal of the administrator; null while HTTP clients need no token. */
export function administratorOf({ config, document }: AdministeredCluster): string | null {
  if (!config.httpAuthenticationRequired) return null;
  return document.accessToken?.principal ?? DEFAULT_ADMIN_PRINCIPAL;
}

/** The error message for properties that take permissions from the administrator; null for others. */
export function superUsersProblem(config: ControllerConfig, administrator: string): string | null {
  const { httpAuthenticationRequired, authorizerEnabled, superUsers } = config;
  if (!httpAuthenticationRequired || !authorizerEnabled || superUsers.has(administrator))
    return null;
  return `Invalid super.users=${[...superUsers].join(";")}: it must include the administrator ${administrator}. Separate principals with ";", and quote them in a shell.`;
}

/** Whether the revocation of a token would leave the administrator without one that does not expire. */
export function* isLastAdministratorToken(quorum: ActiveQuorum, tokenId: string): Steps<boolean> {
  const token = quorum.view().accessToken(tokenId);
  if (token === null || !isPermanentAdministratorToken(quorum, token)) return false;
  return !(yield* hasAdministratorToken(quorum, tokenId));
}

/** Logs `configuration-rejected` if the properties of a controller that has become active do not fit its cluster. */
export function checkAdministrator(quorum: ActiveQuorum, nowMs: number): void {
  const administrator = administratorOf(quorum);
  if (administrator === null) return;
  const reject = (reason: string): void => quorum.events.add("configuration-rejected", { reason });
  function* run(principal: string): Steps<void> {
    if (!quorum.isActive) return;
    const problem = (yield* hasAdministratorToken(quorum, null))
      ? superUsersProblem(quorum.config, principal)
      : `Cannot require authentication: the administrator ${principal} has no access token. Start with quorate.http.authentication.required=false and run: quorate token create --principal ${principal}`;
    if (problem !== null) reject(problem);
  }
  quorum.schedule({ lane: "client", run: () => run(administrator) }, nowMs);
}

/** Whether the administrator has a token that does not expire, apart from `exceptId`. */
export function* hasAdministratorToken(
  quorum: ActiveQuorum,
  exceptId: string | null,
): Steps<boolean> {
  for (const token of quorum.view().accessTokens()) {
    if (token.tokenId !== exceptId && isPermanentAdministratorToken(quorum, token)) return true;
    yield;
  }
  return false;
}

function isPermanentAdministratorToken(
  cluster: AdministeredCluster,
  token: AccessTokenState,
): boolean {
  return token.principal === administratorOf(cluster) && token.expirationTimestampMs < 0;
}
