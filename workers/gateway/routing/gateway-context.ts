/** Hono's context of a request, with the variables that the gateway sets on it. */

import type { Context } from "hono";
import { clientAddress } from "../auth/request-identity.ts";
import { originOf } from "../http/origin.ts";
import type { NextPart, Transfers } from "../http/transfers.ts";
import type { GatewayMetrics } from "../metrics/gateway-metrics.ts";
import type { FaultObserver } from "../quorum/fault-observer.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import type { RequestState } from "../quorum/request-state.ts";

export interface GatewayVariables {
  request: RequestState;
  quorumClient: QuorumClient;
  /** What this isolate has answered. */
  metrics: GatewayMetrics;
  faultObserver: FaultObserver;
  transfers: Transfers;
  /** Directs the further calls of the request to the cluster of other bindings. */
  useCluster: (env: object) => void;
  /** Set when the body of the response is within the limits on slow clients. */
  isLimited?: true;
}

export type GatewayContext = Context<{ Variables: GatewayVariables }>;

/**
 * The URL as the client has requested it from a TLS proxy, for links. The header needs no trust: a client that forges it only
 * changes its own response.
 */
export function publicUrl({ req }: GatewayContext): string {
  const isTls = req.raw.headers.get("X-Forwarded-Proto") === "https";
  return isTls ? req.url.replace(/^http:/, "https:") : req.url;
}

/** The URL to which the paths of the routes are appended. */
export function baseUrl(context: GatewayContext): string {
  return originOf(publicUrl(context)) + context.get("request").basePath;
}

/** A stream costs more time than a complete body, so smaller responses go to the platform at once. */
const MAX_DIRECT_BYTES = 131_072;
/** The same without an access token. The platform keeps such a response for as long as its client stays connected. */
const MAX_DIRECT_PUBLIC_BYTES = 16_384;

/** The body of the request, within the limits on slow clients. Throws 413 or 429. */
export function requestBytes(context: GatewayContext, maxBytes: number): Promise<Uint8Array> {
  return context.get("transfers").receive(context.req.raw, addressOf(context), maxBytes);
}

/** A response body in parts, within the limits on slow clients. */
export function responseStream(
  context: GatewayContext,
  nextPart: NextPart,
): ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  // The platform drops this body without an end, so its transfer would stay until it evicts a real one.
  if (context.req.method === "HEAD") return new Blob([]).stream();
  const recipient = {
    address: addressOf(context),
    isPublic: isPublic(context),
    disconnect: () => abortRequest(context),
  };
  return context.get("transfers").send(recipient, nextPart);
}

/** The same for a complete body. Throws 429 for too many large responses that need no token. */
export function responseBody<T extends string | Uint8Array>(
  context: GatewayContext,
  body: T,
): T | ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  if (body.length <= MAX_DIRECT_PUBLIC_BYTES) return body;
  if (isPublic(context)) {
    const nowMs = context.get("quorumClient").timers.nowMs();
    context.get("transfers").admitPublic(addressOf(context), body.length, nowMs);
  } else if (body.length <= MAX_DIRECT_BYTES) return body;
  const parts = [typeof body === "string" ? new TextEncoder().encode(body) : (body as Uint8Array)];
  return responseStream(context, () => parts.pop() ?? null);
}

/** Whether a handler has created a response of unknown size outside of the limits. Other statuses have small bodies. */
export function needsLimit(context: GatewayContext, response: Response): boolean {
  const { status } = response;
  return (status === 200 || status === 207) && context.get("isLimited") !== true;
}

/** The same response within the limits on slow clients. Its body must be finite. */
export async function limitedResponse(
  context: GatewayContext,
  response: Response,
): Promise<Response> {
  return new Response(
    responseBody(context, new Uint8Array(await response.arrayBuffer())),
    response,
  );
}

function isPublic(context: GatewayContext): boolean {
  return context.get("request").identity === null;
}

function abortRequest(context: GatewayContext): void {
  try {
    (context.executionCtx as ExecutionContext).abort("The client does not read its response.");
  } catch {
    // Hono throws on hosts without an execution context. The stream fails at its next read there.
  }
}

function addressOf(context: GatewayContext): string | null {
  return clientAddress(context.req.raw.headers, context.get("quorumClient").access);
}
