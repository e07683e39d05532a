/**
 * Keeps operators from locking themselves out. A cluster that requires access tokens has an
 * administrator, like etcd's root user: the principal of its first token. The administrator has all
 * permissions, and must keep at least one token that never expires. Someone can therefore always
 * create new tokens, whatever happens to the properties, ACLs and other tokens.
 */

import { isPause, type Steps } from "../../base/steps.ts";
import type { AccessTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { ControllerConfig } from "./controller-config.ts";
import type { Settings } from "./settings.ts";

/** The default administrator, also for a cluster that was created without authentication. */
export const DEFAULT_ADMIN_PRINCIPAL = "User:admin";

type AdministeredCluster = Pick<Settings, "config" | "document">;

/** The principal of the administrator; null while HTTP clients need no token. */
export function administratorOf({ config, document }: AdministeredCluster): string | null {
  if (!config.httpAuthenticationRequired) return null;
  return document.accessToken?.principal ?? DEFAULT_ADMIN_PRINCIPAL;
}

/** Returns an error message if `super.users` should include the administrator but does not. */
export function superUsersProblem(config: ControllerConfig, administrator: string): string | null {
  const { httpAuthenticationRequired, authorizerEnabled, superUsers } = config;
  if (!httpAuthenticationRequired || !authorizerEnabled || superUsers.has(administrator))
    return null;
  return `Invalid super.users=${[...superUsers].join(";")}: it must include the administrator ${administrator}. Separate principals with ";", and quote them in a shell.`;
}

/** Whether this is the administrator's last token that never expires. */
export function* isLastAdministratorToken(
  cluster: AdministeredCluster,
  view: MetadataView,
  tokenId: string,
): Steps<boolean> {
  const token = view.accessToken(tokenId);
  if (token === null || !isPermanentAdministratorToken(cluster, token)) return false;
  return !(yield* hasAdministratorToken(cluster, view, tokenId));
}

/** Returns an error message if the controller's properties would lock the administrator out. */
export function* administratorProblem(
  cluster: AdministeredCluster,
  view: MetadataView,
): Steps<string | null> {
  const principal = administratorOf(cluster);
  if (principal === null) return null;
  return (yield* hasAdministratorToken(cluster, view, null))
    ? superUsersProblem(cluster.config, principal)
    : `Cannot require authentication: the administrator ${principal} has no access token. Start with quorate.http.authentication.required=false and run: quorate token create --principal ${principal}`;
}

/** Whether the administrator has a token that does not expire, apart from `exceptId`. */
export function* hasAdministratorToken(
  cluster: AdministeredCluster,
  view: MetadataView,
  exceptId: string | null,
): Steps<boolean> {
  for (const token of view.accessTokens()) {
    const isOther = !isPause(token) && token.tokenId !== exceptId;
    if (isOther && isPermanentAdministratorToken(cluster, token)) return true;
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
