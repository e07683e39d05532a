/** The bodies of requests and responses, within the gateway's shares of memory. */

import { type NextPart, PIECE_BYTES } from "../http/transfers.ts";
import type { GatewayContext } from "./gateway-context.ts";

/** Thrown for the response to a read while no memory is free. */
class NoMemory extends Error {
  readonly sizeBytes: number;

  constructor(sizeBytes: number) {
    super(`No memory is free for a response of ${sizeBytes} bytes`);
    this.sizeBytes = sizeBytes;
  }
}

/** Passes the body of the request to `use`. A controller authenticates the token of a large body first. Throws an HttpError. */
export function withRequestBody(
  context: GatewayContext,
  use: (body: Uint8Array) => Promise<Response>,
): Promise<Response> {
  const quorumClient = context.get("quorumClient");
  const authenticate = async (): Promise<void> => {
    if (quorumClient.request.identity?.credentials) await quorumClient.authenticate(null);
  };
  return context
    .get("transfers")
    .receive(context.req.raw, { owner: ownerOf(context), authenticate }, use);
}

/**
 * Runs the handler of a route. The size of a response is known only once it exists, and it would occupy memory while it waited. So
 * a read that finds no free memory drops its response, waits for a reservation, and runs once more. Throws 429.
 */
export async function respondWithinMemory(
  context: GatewayContext,
  handle: () => Promise<Response>,
): Promise<Response> {
  // Each page of a complete list has its own reservation.
  context.set("reservation", undefined);
  try {
    return await counted(context, await handle());
  } catch (error) {
    if (!(error instanceof NoMemory)) throw error;
    context.set(
      "reservation",
      await context.get("transfers").reserve(ownerOf(context), error.sizeBytes),
    );
    context.set("isLimited", false);
    return counted(context, await handle());
  }
}

/** A response body in parts. */
export function responseStream(
  context: GatewayContext,
  nextPart: NextPart,
): ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  if (context.req.method === "HEAD") return new Blob([]).stream();
  return context
    .get("transfers")
    .send(nextPart, () => abortRequest(context), context.get("reservation"));
}

/** A complete response body, for a handler that runs in `respondWithinMemory`. */
export function responseBody<T extends string | Uint8Array>(
  context: GatewayContext,
  body: T,
): T | ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  // A stream costs more time than a complete body, and the platform would queue so few pieces anyway.
  if (body.length <= 2 * PIECE_BYTES) return body;
  const bytes = typeof body === "string" ? new TextEncoder().encode(body) : (body as Uint8Array);
  if (context.req.method === "GET" && context.get("reservation") === undefined) {
    const reservation = context.get("transfers").tryReserve(bytes.length);
    if (reservation === null) throw new NoMemory(bytes.length);
    context.set("reservation", reservation);
  }
  const parts = [bytes];
  return responseStream(context, () => parts.pop() ?? null);
}

/** Counts a response that a handler has created without the functions above. Other statuses have small bodies. */
async function counted(context: GatewayContext, response: Response): Promise<Response> {
  const { status } = response;
  if ((status !== 200 && status !== 207) || context.get("isLimited")) return response;
  return new Response(
    responseBody(context, new Uint8Array(await response.arrayBuffer())),
    response,
  );
}

/** Includes the cluster, because a restored cluster has the token ids of its source. */
function ownerOf(context: GatewayContext): string {
  const {
    access,
    request: { identity },
  } = context.get("quorumClient");
  return `${access.clusterName} ${identity?.credentials?.tokenId ?? identity?.host}`;
}

function abortRequest(context: GatewayContext): void {
  try {
    (context.executionCtx as ExecutionContext).abort("The client does not read its response.");
  } catch {
    // Hono throws on hosts without an execution context. The stream fails at its next read there.
  }
}
