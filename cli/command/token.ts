// `quorate token`: access tokens. Only the token itself goes to stdout, so that a script can assign it to a variable.

import type {
  CreateAccessTokenRequest,
  KafkaAccessTokenShown,
} from "../../src/client/generated/types.ts";
import { QuorateError } from "../../src/client/http/quorate-error.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { isBrokerPrincipal } from "../../src/controller/authorization/broker-principal.ts";
import { DEFAULT_ADMIN_PRINCIPAL } from "../../src/controller/quorum/administrator.ts";
import { checkPrincipal } from "./arguments.ts";
import { tableLines } from "./table.ts";

export interface CommandOutput {
  /** Lines for stdout. */
  readonly output: readonly string[];
  /** Lines for stderr. */
  readonly notes: readonly string[];
}

export async function createToken(
  client: QuorateClient,
  token: CreateAccessTokenRequest,
): Promise<CommandOutput> {
  if (token.principal !== undefined) checkPrincipal(token.principal);
  const { value } = await client.accessTokens.create(token);
  const { token_id: id, principal } = value;
  const { output, notes } = outputOf(
    value,
    `Created access token ${id} of ${principal}, ${validityOf(value)}.`,
  );
  return { output, notes: [...notes, ...(await permissionNotes(client, principal))] };
}

/** Never throws: the token exists by now, and must be printed. */
async function permissionNotes(client: QuorateClient, principal: string): Promise<string[]> {
  if (isBrokerPrincipal(principal) || principal === DEFAULT_ADMIN_PRINCIPAL) return [];
  try {
    const acls = await client.acls.search({ principal }).all();
    return acls.length > 0
      ? []
      : [
          `No ACL names ${principal}. Unless it is a super user, grant a role with \`quorate acl allow\`.`,
        ];
  } catch (error) {
    const hasNoAuthorizer = error instanceof QuorateError && error.errorCode === 40002;
    return hasNoAuthorizer
      ? [
          "Warning: this token has all permissions, because the cluster has no authorizer. See docs/operating/access-control.md.",
        ]
      : [];
  }
}

export async function rotateToken(
  client: QuorateClient,
  tokenId: string,
  givenSeconds: number | undefined,
): Promise<CommandOutput> {
  if (
    givenSeconds === undefined &&
    isBrokerPrincipal((await client.accessTokens.get(tokenId)).value.principal)
  ) {
    throw new Error(
      "Bridges use this token, and their brokers would be fenced. Pass --overlap with the seconds you need to give every bridge the new one.",
    );
  }
  const overlapSeconds = givenSeconds ?? 0;
  const { value } = await client.accessTokens.rotate(tokenId, { overlap_seconds: overlapSeconds });
  const overlap = `The old secret stays valid for ${overlapSeconds} s. Replace it everywhere: its use after that revokes the token.`;
  return outputOf(value, `Rotated access token ${tokenId}. ${overlap}`);
}

function outputOf({ access_token: text }: KafkaAccessTokenShown, note: string): CommandOutput {
  return { output: [text], notes: [note, "The token is shown only once."] };
}

export async function revokeToken(client: QuorateClient, tokenId: string): Promise<CommandOutput> {
  await client.accessTokens.revoke(tokenId);
  return { output: [], notes: [`Revoked access token ${tokenId}.`] };
}

export async function tokenLines(client: QuorateClient): Promise<string[]> {
  const tokens = await client.accessTokens.list().all();
  if (tokens.length === 0) return ["No access tokens."];
  return tableLines(
    ["TOKEN", "PRINCIPAL", "CREATED", "EXPIRES", "DESCRIPTION"],
    tokens.map((token) => [
      token.token_id,
      token.principal,
      dateOf(token.created_timestamp_ms),
      token.expiration_timestamp_ms === null ? "never" : dateOf(token.expiration_timestamp_ms),
      token.description,
    ]),
  );
}

function validityOf({ expiration_timestamp_ms: atMs }: KafkaAccessTokenShown): string {
  return atMs === null ? "valid until revoked" : `valid until ${dateOf(atMs)}`;
}

/** The time in ISO 8601, in whole seconds. */
export function dateOf(timestampMs: number): string {
  return new Date(timestampMs).toISOString().replace(/\.\d+Z$/, "Z");
}
