/**
 * Routes for delegation tokens (KIP-48), with which clients authenticate with brokers for a limited time. As in Kafka, the
 * owner, the renewers and principals with a permission can see a token; the owner and the renewers can change it.
 */

import * as v from "valibot";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { DelegationTokenFacts } from "../../../../src/controller/api/read-result.ts";
import { MAX_RENEWERS } from "../../../../src/state/credentials/decide-create-delegation-token.ts";
import { principalParts } from "../../../../src/state/model/principal.ts";
import { kafkaError, requireNoError } from "../../http/kafka-error.ts";
import { readVisible } from "../../quorum/read-visible.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { fields, integer, listOf, text } from "../../routing/input.ts";
import { pageOf, pageQuery, principal } from "../../routing/parameters.ts";
import { type Route, route } from "../../routing/route.ts";
import type { Call } from "../../routing/route-context.ts";
import { DELEGATION_TOKEN_SCHEMAS } from "../../schemas/delegation-token-schemas.ts";

const TOKENS = `${CLUSTER}/delegation-tokens`;
const TOKEN = `${TOKENS}/{token_id}`;
/** Selects the default of the controllers in Kafka's requests. */
const BY_DEFAULT = -1;
/** Expires a token immediately in Kafka's requests. */
const NOW = -1n;
/** Requests identify the token by its id; the controller adds the HMAC. */
const NO_HMAC = new Uint8Array(0);

type AnyCall = Call<unknown, unknown, unknown>;

const tokenId = v.pipe(
  v.string("must be a string"),
  v.regex(/^[A-Za-z0-9_-]{22}$/, "must be 22 letters, digits, dashes or underscores"),
  v.description("The id of a delegation token."),
);

const renewer = v.pipe(
  text(255),
  v.regex(/^User:(?!\*$).+$/, "must be the principal of a user, such as User:alice"),
);

function tokenJson({ links }: AnyCall, token: DelegationTokenFacts) {
  return {
    ...links.item("KafkaDelegationToken", [["delegation-tokens", token.tokenId]]),
    token_id: token.tokenId,
    owner_principal: token.owner,
    requester_principal: token.requester,
    renewers: token.renewers,
    issue_timestamp_ms: token.issueTimestampMs,
    expiration_timestamp_ms: token.expirationTimestampMs,
    max_timestamp_ms: token.maxTimestampMs,
    hmac: btoa(Array.from(token.hmac, (byte) => String.fromCharCode(byte)).join("")),
  };
}

/** Messages for errors to which Kafka's responses add none. */
const MESSAGES: Readonly<Record<number, string>> = {
  [ErrorCode.UNSUPPORTED_VERSION]: "Delegation tokens require metadata.version 3.6-IV2 or later.",
  [ErrorCode.POLICY_VIOLATION]:
    "The limit on delegation tokens is reached: quorate.delegation.max.tokens in total, a quarter of that per owner. Expire tokens, or retry when some have expired. Or the names of the renewers exceed quorate.delegation.max.renewers.bytes.",
};

/** Throws the error of a response, if any. */
function requireSuccess(errorCode: number): void {
  requireNoError(errorCode, MESSAGES[errorCode] ?? null);
}

function requireEnabled({ disabled }: { readonly disabled: boolean }): void {
  if (disabled) throw kafkaError("DELEGATION_TOKEN_AUTH_DISABLED", null);
}

const list = route({
  method: "GET",
  path: TOKENS,
  operationId: "listDelegationTokens",
  tag: "Security",
  summary: "List delegation tokens",
  description:
    "Lists the tokens of which the caller is the owner or a renewer, those on which it has DESCRIBE, and those of users on which it has DESCRIBE_TOKENS.",
  query: {
    owner_principal: v.optional(
      v.pipe(principal, v.description("Return only the tokens of this owner.")),
    ),
    ...pageQuery(100),
  },
  responses: {
    200: {
      description:
        "A page of the delegation tokens that are visible to the caller, with their secrets.",
      schema: DELEGATION_TOKEN_SCHEMAS.KafkaDelegationTokenList,
    },
  },
  permission: { operation: "DESCRIBE", resourceType: "DELEGATION_TOKEN", resource: "each" },
  async handle(call) {
    const owner = call.query.owner_principal ?? null;
    const { items, next } = await readVisible(
      call.request,
      pageOf(call.query),
      async (page) => {
        const part = await call.quorumClient.read({ what: "delegation-tokens", owner, page });
        requireEnabled(part);
        return part;
      },
      ({ tokens }) => tokens,
    );
    const data = items.map((token) => tokenJson(call, token));
    const link = call.nextLink(next);
    return call.ok(
      call.links.list("KafkaDelegationTokenList", [], "delegation-tokens", data, link),
    );
  },
});

const get = route({
  method: "GET",
  path: TOKEN,
  operationId: "getDelegationToken",
  tag: "Security",
  summary: "Describe a delegation token",
  description: "Responds with 404 for a token that is not visible to the caller.",
  params: { token_id: tokenId },
  responses: {
    200: {
      description: "The delegation token, with its secret.",
      schema: DELEGATION_TOKEN_SCHEMAS.KafkaDelegationToken,
    },
  },
  permission: "token",
  async handle(call) {
    const { token_id: id } = call.params;
    const found = await call.quorumClient.read({ what: "delegation-token", tokenId: id });
    requireEnabled(found);
    if (found.token === null) throw kafkaError("DELEGATION_TOKEN_NOT_FOUND", null);
    return call.ok(tokenJson(call, found.token));
  },
});

const create = route({
  method: "POST",
  path: TOKENS,
  operationId: "createDelegationToken",
  tag: "Security",
  summary: "Create a delegation token",
  description: "No permission is needed for the caller's own token.",
  body: fields({
    owner_principal: v.optional(
      v.pipe(principal, v.description("The owner of the token. Default: the caller.")),
    ),
    renewers: v.optional(
      v.pipe(
        listOf(renewer, MAX_RENEWERS),
        v.description("The principals that can renew and expire the token, besides its owner."),
      ),
      [],
    ),
    max_lifetime_ms: v.optional(
      v.pipe(
        integer(1, Number.MAX_SAFE_INTEGER),
        v.description(
          "The maximum lifetime in ms, renewals included. Default and limit: delegation.token.max.lifetime.ms.",
        ),
      ),
    ),
  }),
  responses: {
    201: {
      description: "Created.",
      schema: DELEGATION_TOKEN_SCHEMAS.KafkaDelegationToken,
      headers: { Location: "The token." },
    },
  },
  permission: {
    operation: "CREATE_TOKENS",
    resourceType: "USER",
    resource: { in: "body", name: "owner_principal" },
  },
  async handle(call) {
    const { owner_principal: asked, renewers, max_lifetime_ms: maxMs = BY_DEFAULT } = call.body;
    const owner = asked === undefined ? null : principalParts(asked);
    const created = await call.quorumClient.write(
      "createDelegationToken",
      {
        ownerPrincipalType: owner?.type ?? null,
        ownerPrincipalName: owner?.name ?? null,
        renewers: renewers.map((given) => {
          const { type, name } = principalParts(given);
          return { principalType: type, principalName: name };
        }),
        maxLifetimeMs: BigInt(maxMs),
      },
      { idempotent: false },
    );
    requireSuccess(created.errorCode);
    // Stored responses do not contain the HMAC. It cannot be added when delegation tokens are disabled.
    requireEnabled({ disabled: created.hmac.length === 0 });
    const token = tokenJson(call, {
      tokenId: created.tokenId,
      owner: `${created.principalType}:${created.principalName}`,
      requester: `${created.tokenRequesterPrincipalType}:${created.tokenRequesterPrincipalName}`,
      renewers,
      issueTimestampMs: Number(created.issueTimestampMs),
      expirationTimestampMs: Number(created.expiryTimestampMs),
      maxTimestampMs: Number(created.maxTimestampMs),
      hmac: created.hmac,
    });
    return call.created(token, token.metadata.self);
  },
});

interface Expiration {
  readonly errorCode: number;
  readonly expiryTimestampMs: bigint;
}

function expirationJson({ links }: AnyCall, id: string, { expiryTimestampMs }: Expiration) {
  return {
    ...links.item("KafkaDelegationTokenExpiration", [["delegation-tokens", id]]),
    token_id: id,
    expiration_timestamp_ms: Number(expiryTimestampMs),
  };
}

const EXPIRES = {
  200: {
    description: "The new expiration time.",
    schema: DELEGATION_TOKEN_SCHEMAS.KafkaDelegationTokenExpiration,
  },
};
const OWN_ONLY = "Allowed for the owner and the renewers of the token.";

const renew = route({
  method: "POST",
  path: `${TOKEN}/renewal`,
  operationId: "renewDelegationToken",
  tag: "Security",
  summary: "Renew a delegation token",
  description: OWN_ONLY,
  params: { token_id: tokenId },
  body: fields({
    period_ms: v.optional(
      v.pipe(
        integer(1, Number.MAX_SAFE_INTEGER),
        v.description(
          "The ms from now until the token expires. Default and limit: delegation.token.expiry.time.ms.",
        ),
      ),
    ),
  }),
  responses: EXPIRES,
  permission: "token",
  async handle(call) {
    const { token_id: id } = call.params;
    const renewed = await call.quorumClient.write(
      "renewDelegationToken",
      { hmac: NO_HMAC, renewPeriodMs: BigInt(call.body.period_ms ?? BY_DEFAULT) },
      { idempotent: false, delegationTokenId: id },
    );
    requireSuccess(renewed.errorCode);
    return call.ok(expirationJson(call, id, renewed));
  },
});

const expire = route({
  method: "POST",
  path: `${TOKEN}/expiration`,
  operationId: "expireDelegationToken",
  tag: "Security",
  summary: "Set the expiration time of a delegation token",
  description: OWN_ONLY,
  params: { token_id: tokenId },
  body: fields({
    period_ms: v.pipe(
      integer(0, Number.MAX_SAFE_INTEGER),
      v.description("The ms from now until the token expires, max_timestamp_ms at the latest."),
    ),
  }),
  responses: EXPIRES,
  permission: "token",
  async handle(call) {
    const { token_id: id } = call.params;
    const expired = await call.quorumClient.write(
      "expireDelegationToken",
      { hmac: NO_HMAC, expiryTimePeriodMs: BigInt(call.body.period_ms) },
      { idempotent: false, delegationTokenId: id },
    );
    requireSuccess(expired.errorCode);
    return call.ok(expirationJson(call, id, expired));
  },
});

const remove = route({
  method: "DELETE",
  path: TOKEN,
  operationId: "removeDelegationToken",
  tag: "Security",
  summary: "Expire a delegation token",
  description: OWN_ONLY,
  params: { token_id: tokenId },
  responses: { 204: { description: "Expired and removed.", schema: null } },
  permission: "token",
  async handle(call) {
    const { token_id: id } = call.params;
    const { errorCode } = await call.quorumClient.write(
      "expireDelegationToken",
      { hmac: NO_HMAC, expiryTimePeriodMs: NOW },
      { idempotent: false, delegationTokenId: id },
    );
    requireSuccess(errorCode);
    return call.nothing();
  },
});

export const delegationTokenRoutes: readonly Route[] = [list, create, get, remove, renew, expire];
