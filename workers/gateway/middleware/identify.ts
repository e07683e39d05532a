/**
 * Reads the credentials of a request. The controllers verify access tokens, and the gateway
 * verifies the bootstrap token.
 */

import { parseToken } from "../../../src/controller/call-data/access-token-text.ts";
import { logLine } from "../../bindings/log.ts";
import type { Access } from "../auth/access.ts";
import { bearerText } from "../auth/bearer.ts";
import {
  bootstrapTokenError,
  isBootstrapToken,
  wrongBootstrapTokenError,
} from "../auth/bootstrap.ts";
import { addressProblem, requestHost, requestIdentity } from "../auth/request-identity.ts";
import type { GatewayContext, Middleware } from "../routing/gateway-context.ts";

/** Each isolate warns of missing addresses once for each cluster. */
const warned = new WeakSet<Access>();

/**
 * Sets the identity that is sent to the controllers. Throws 401 for a malformed token, and for a
 * missing one that is required.
 */
export const identify: Middleware = async (context, next) => {
  await setIdentity(context);
  await next();
};

/**
 * Like `identify`, but also accepts the bootstrap token. An access token is let through, so that a
 * client that tries to create an existing cluster is told about the conflict.
 */
export const identifyWithBootstrapToken: Middleware = async (context, next) => {
  const { access, request } = context.get("quorumClient");
  if (!access.isRequired) return identify(context, next);
  const text = bearerText(context.req.raw.headers);
  if (text === null) throw bootstrapTokenError(access);
  request.hasBootstrapToken = await isBootstrapToken(text, access);
  if (request.hasBootstrapToken) return next();
  if (parseToken(text) === null) throw wrongBootstrapTokenError(access);
  return identify(context, next);
};

/** Sets and returns the claimed identity of the request. Throws 401. */
export async function setIdentity(context: GatewayContext) {
  const { access, request } = context.get("quorumClient");
  const source = { requestId: request.id, host: requestHost(context.req.raw, access) };
  const reason = warned.has(access) ? null : addressProblem(context.req.raw, access);
  if (reason !== null) {
    warned.add(access);
    logLine("configuration-warning", { reason });
  }
  request.identity = await requestIdentity(context.req.raw.headers, source, access);
  return request.identity;
}
