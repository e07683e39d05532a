/**
 * Routes that list, create, rotate and revoke access tokens, and that return the authenticated
 * principal. A secret is returned once, when it is created.
 */

import * as v from "valibot";
import { encodeBase64Url } from "../../../../src/base/base64.ts";
import { tokenText } from "../../../../src/controller/call-data/access-token-text.ts";
import type { AccessTokenFacts } from "../../../../src/controller/call-data/access-tokens.ts";
import { secretHash } from "../../auth/bearer.ts";
import { TOKEN_ID_BYTES, tokenIdOf } from "../../auth/bootstrap.ts";
import { notFound } from "../../http/kafka-error.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { fields, integer, text } from "../../routing/input.ts";
import { pageOf, pageQuery, principal } from "../../routing/parameters.ts";
import { ALTER_CLUSTER, DESCRIBE_CLUSTER, type Route, route } from "../../routing/route.ts";
import type { Call } from "../../routing/route-context.ts";
import { ACCESS_TOKEN_SCHEMAS } from "../../schemas/access-token-schemas.ts";

const TOKENS = `${CLUSTER}/access-tokens`;
const TOKEN = `${TOKENS}/{token_id}`;
const SECRET_BYTES = 32;
const MAX_SECONDS = 10 * 365 * 24 * 3600;
const MAX_OVERLAP_SECONDS = 7 * 24 * 3600;

const SECRET_NOT_STORED =
  "the response contains a secret that is not stored. If the response was lost, revoke the token and repeat the request.";

const tokenId = v.pipe(
  v.string("must be a string"),
  v.regex(/^[A-Za-z0-9_-]{12}$/, "must be 12 letters, digits, dashes or underscores"),
  v.description("The id of an access token: the 12 characters after kr_."),
);

type AnyCall = Call<unknown, unknown, unknown>;

function tokenJson({ links }: AnyCall, token: AccessTokenFacts) {
  return {
    ...links.item("KafkaAccessToken", [["access-tokens", token.tokenId]]),
    token_id: token.tokenId,
    principal: token.principal,
    description: token.description,
    created_timestamp_ms: token.createdTimestampMs,
    expiration_timestamp_ms: token.expirationTimestampMs,
    previous_expiration_timestamp_ms: token.previousExpirationTimestampMs,
  };
}

function randomBytes(size: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(size));
}

function newSecret(): string {
  return encodeBase64Url(randomBytes(SECRET_BYTES));
}

const UNKNOWN_TOKEN = { 404: "The access token does not exist." };

const list = route({
  method: "GET",
  path: TOKENS,
  operationId: "listAccessTokens",
  client: "accessTokens.list",
  tag: "Security",
  summary: "List access tokens",
  query: pageQuery(1000),
  responses: {
    200: {
      description: "A page of access tokens, without secrets.",
      schema: ACCESS_TOKEN_SCHEMAS.KafkaAccessTokenList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const read = { what: "access-tokens", page: pageOf(call.query) } as const;
    const { tokens, next } = await call.quorumClient.read(read);
    const data = tokens.map((token) => tokenJson(call, token));
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaAccessTokenList", [], "access-tokens", data, link));
  },
});

const get = route({
  method: "GET",
  path: TOKEN,
  operationId: "getAccessToken",
  client: "accessTokens.get",
  tag: "Security",
  summary: "Describe an access token",
  description: "No permission is needed for the caller's own token.",
  params: { token_id: tokenId },
  responses: { 200: { description: "The token.", schema: ACCESS_TOKEN_SCHEMAS.KafkaAccessToken } },
  errors: UNKNOWN_TOKEN,
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { token_id: id } = call.params;
    const { token } = await call.quorumClient.read({ what: "access-token", tokenId: id });
    if (token === null) throw notFound(`Access token ${id} cannot be found.`);
    return call.ok(tokenJson(call, token));
  },
});

const create = route({
  method: "POST",
  path: TOKENS,
  operationId: "createAccessToken",
  client: "accessTokens.create",
  tag: "Security",
  summary: "Create an access token",
  description:
    "The token has the permissions of its principal. Only this response contains the token.",
  noIdempotencyReason: SECRET_NOT_STORED,
  body: fields({
    principal: v.optional(
      v.pipe(
        principal,
        v.description("The principal of the token. Default: the caller's principal."),
      ),
    ),
    description: v.optional(text(1000), ""),
    expires_in_seconds: v.optional(
      v.pipe(
        v.nullable(integer(1, MAX_SECONDS)),
        v.description("The lifetime in seconds. Null (the default): the token does not expire."),
      ),
      null,
    ),
  }),
  responses: {
    201: {
      description: "The new token, with its secret.",
      schema: ACCESS_TOKEN_SCHEMAS.KafkaAccessTokenShown,
      headers: { Location: "The token." },
    },
  },
  errors: { 40002: "The cluster has too many access tokens, or the quorum has Apache voters." },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { body, quorumClient } = call;
    const owner = body.principal ?? (await quorumClient.authenticate(null)).principal;
    const made = { tokenId: tokenIdOf(randomBytes(TOKEN_ID_BYTES)), secret: newSecret() };
    const { token } = await quorumClient.changeToken({
      what: "create",
      tokenId: made.tokenId,
      principal: owner,
      secretHash: await secretHash(made.secret),
      description: body.description,
      lifetimeMs: body.expires_in_seconds === null ? null : 1000 * body.expires_in_seconds,
    });
    const shown = { ...tokenJson(call, token), access_token: tokenText(made) };
    return call.created(shown, shown.metadata.self);
  },
});

const rotate = route({
  method: "POST",
  path: `${TOKEN}/rotation`,
  operationId: "rotateAccessToken",
  client: "accessTokens.rotate",
  tag: "Security",
  summary: "Rotate an access token",
  description:
    "Only this response contains the new token. No permission is needed for the caller's own token, unless the caller is a broker. The administrator must send another of its tokens.",
  params: { token_id: tokenId },
  noIdempotencyReason: SECRET_NOT_STORED,
  body: fields({
    overlap_seconds: v.optional(
      v.pipe(
        integer(0, MAX_OVERLAP_SECONDS),
        v.description(
          "How long the old secret stays valid, in seconds. It cannot be used to change tokens. " +
            "Using it after this time revokes the token, unless the token belongs to a broker.",
        ),
      ),
      0,
    ),
  }),
  responses: {
    200: {
      description: "The token with its new secret.",
      schema: ACCESS_TOKEN_SCHEMAS.KafkaAccessTokenShown,
    },
  },
  errors: {
    ...UNKNOWN_TOKEN,
    40002:
      "A later rotation has overtaken this one, or a lost response could lock the administrator out.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { token_id: id } = call.params;
    const secret = newSecret();
    const { token } = await call.quorumClient.changeToken({
      what: "rotate",
      tokenId: id,
      secretHash: await secretHash(secret),
      overlapMs: 1000 * call.body.overlap_seconds,
    });
    const shown = { ...tokenJson(call, token), access_token: tokenText({ tokenId: id, secret }) };
    return call.ok(shown);
  },
});

const revoke = route({
  method: "DELETE",
  path: TOKEN,
  operationId: "revokeAccessToken",
  client: null,
  tag: "Security",
  summary: "Revoke an access token",
  description:
    "Changes that arrive later with this token are refused. No permission is needed for the caller's own token.",
  params: { token_id: tokenId },
  noIdempotencyReason: "a retry after a successful revocation gets 404.",
  responses: { 204: { description: "Revoked.", schema: null } },
  errors: {
    ...UNKNOWN_TOKEN,
    40002:
      "This is the administrator's last token that does not expire, or such a token was sent to revoke itself.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    await call.quorumClient.revokeToken(call.params.token_id);
    return call.noContent();
  },
});

const caller = route({
  method: "GET",
  path: `${CLUSTER}/caller`,
  operationId: "getCaller",
  client: null,
  tag: "Security",
  summary: "Get the authenticated principal",
  responses: {
    200: { description: "The authenticated principal.", schema: ACCESS_TOKEN_SCHEMAS.KafkaCaller },
  },
  permission: "token",
  async handle(call) {
    const { principal: name, tokenId: id } = await call.quorumClient.authenticate(null);
    const self = call.links.url([], "caller");
    const { metadata, ...item } = call.links.item("KafkaCaller", []);
    const named = { self, resource_name: `${metadata.resource_name}/caller` };
    return call.ok({ ...item, metadata: named, principal: name, token_id: id });
  },
});

export const accessTokenRoutes: readonly Route[] = [list, create, get, revoke, rotate, caller];
