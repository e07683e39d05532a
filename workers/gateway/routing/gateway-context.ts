/** Hono's context of a request, with the variables that the gateway sets on it. */

import type { Context } from "hono";
import { clientAddress } from "../auth/request-identity.ts";
import type { NextPart, Transfers } from "../http/transfers.ts";
import type { GatewayMetrics } from "../metrics/gateway-metrics.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";

export interface GatewayVariables {
  requestId: string;
  quorum: QuorumClient;
  /** What this isolate has answered. */
  metrics: GatewayMetrics;
  transfers: Transfers;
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

/** A stream costs more time than a complete body, so smaller responses go to the platform at once. */
const MAX_DIRECT_BYTES = 131_072;

/** The body of the request, within the limits on slow clients. Throws 413 or 429. */
export function requestBytes(context: GatewayContext, maxBytes: number): Promise<Uint8Array> {
  return context.get("transfers").receive(context.req.raw, addressOf(context), maxBytes);
}

/** A response body in parts, within the limits on slow clients. */
export function responseStream(
  context: GatewayContext,
  nextPart: NextPart,
): ReadableStream<Uint8Array> {
  return context.get("transfers").send(addressOf(context), nextPart);
}

/** The same for a complete body. */
export function responseBody<T extends string | Uint8Array>(
  context: GatewayContext,
  body: T,
): T | ReadableStream<Uint8Array> {
  if (body.length <= MAX_DIRECT_BYTES) return body;
  const parts = [typeof body === "string" ? new TextEncoder().encode(body) : (body as Uint8Array)];
  return responseStream(context, () => parts.pop() ?? null);
}

function addressOf(context: GatewayContext): string | null {
  return clientAddress(context.req.raw.headers, context.get("quorum").access);
}
