/**
 * Authentication for creating the cluster, when no access token exists yet. The Worker's secret
 * BOOTSTRAP_TOKEN authorizes that, and the management of clusters. The first access token is
 * derived from the secret and the cluster id, so that a retry of an interrupted request returns the
 * same token.
 */

import { timingSafeEqual } from "hono/utils/buffer";
import { encodeBase64Url } from "../../../src/base/base64.ts";
import type { AccessToken } from "../../../src/controller/call-data/access-token-text.ts";
import type { FirstAccessToken } from "../../../src/controller/call-data/access-tokens.ts";
import { ADMIN_PRINCIPAL } from "../../../src/controller/config/administrator.ts";
import { MIN_BOOTSTRAP_TOKEN_LENGTH } from "../../bindings/variables.ts";
import type { HttpError } from "../http/kafka-error.ts";
import type { Access } from "./access.ts";
import { secretHash, unauthenticated } from "./bearer.ts";

export const TOKEN_ID_BYTES = 9;
const HMAC = { name: "HMAC", hash: "SHA-256" } as const;

/** Whether a bearer token is the bootstrap token. */
export async function isBootstrapToken(text: string, access: Access): Promise<boolean> {
  const { bootstrapToken: secret } = access;
  // `timingSafeEqual` would compare anything else by its JSON, which is "{}" for most bindings.
  return typeof secret === "string" && (await timingSafeEqual(text, secret));
}

/**
 * The 401 response when the bootstrap token is required, but the request has no token or an access
 * token.
 */
export function bootstrapTokenError(access: Access): HttpError {
  return tokenError(access, "The bootstrap token is required to create the cluster.");
}

/** The 401 response when the bearer token is neither an access token nor the bootstrap token. */
export function wrongBootstrapTokenError(access: Access): HttpError {
  return tokenError(access, "The token is not the bootstrap token of this deployment.");
}

/** If the deployment has no usable bootstrap token, the message says how to set one instead. */
function tokenError(access: Access, problem: string): HttpError {
  const expected = "Authorization: Bearer <the secret BOOTSTRAP_TOKEN of this deployment>";
  const message = secretProblem(access) ?? `${problem} Expected: ${expected}.`;
  return unauthenticated(message, "bootstrap-token-required");
}

function secretProblem({ bootstrapToken, bootstrapTokenProblem }: Access): string | null {
  if (bootstrapToken !== null) return null;
  return (
    bootstrapTokenProblem ??
    `The secret BOOTSTRAP_TOKEN is not set; it is required to create the cluster. Set it: npx wrangler secret put BOOTSTRAP_TOKEN (at least ${MIN_BOOTSTRAP_TOKEN_LENGTH} characters) for a deployed Worker. On this machine, use npm start, or put BOOTSTRAP_TOKEN=<secret> into the file .dev.vars.`
  );
}

/** Derives the first access token of a cluster, and its record for the controllers. */
export async function firstAccessToken(
  bootstrapToken: string,
  clusterId: string,
): Promise<{ readonly token: AccessToken; readonly first: FirstAccessToken }> {
  const id = await hmac(bootstrapToken, `id ${clusterId}`);
  const tokenId = tokenIdOf(id.subarray(0, TOKEN_ID_BYTES));
  const secret = encodeBase64Url(await hmac(bootstrapToken, clusterId));
  const hash = (await secretHash(secret)).toHex();
  return {
    token: { tokenId, secret },
    first: { tokenId, principal: ADMIN_PRINCIPAL, secretHash: hash },
  };
}

/** The secret from which the first access token of a cluster is derived. */
export function firstTokenSecret({ bootstrapToken, clusterKey }: Access): string {
  return `${bootstrapToken ?? ""}${clusterKey ? ` ${clusterKey}` : ""}`;
}

/**
 * Encodes a token id. It never begins with a dash, which command lines would parse as an option.
 */
export function tokenIdOf(bytes: Uint8Array): string {
  return encodeBase64Url(bytes).replace(/^-/, "A");
}

async function hmac(key: string, text: string): Promise<Uint8Array> {
  const encoder = new TextEncoder();
  const material = await crypto.subtle.importKey("raw", encoder.encode(key), HMAC, false, ["sign"]);
  return new Uint8Array(await crypto.subtle.sign("HMAC", material, encoder.encode(text)));
}
