/** The bodies of requests and responses, within the gateway's shares of memory. */

import { onCluster } from "../../../src/controller/requests/authorization/authorization.ts";
import { WORK } from "../../../src/limits/limits.ts";
import { AclOperation } from "../../../src/protocol/acl-vocabulary.ts";
import { wait } from "../../bindings/timers.ts";
import { acceptedTokensOf } from "../auth/accepted-tokens.ts";
import { HttpError } from "../http/kafka-error.ts";
import type { Reservation } from "../http/response-memory.ts";
import { type NextChunk, PIECE_BYTES } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import type { GatewayContext } from "./gateway-context.ts";

/**
 * Up to this size a body is not counted. A stream costs more time, and the platform would queue so
 * few pieces anyway.
 */
export const SMALL_RESPONSE_BYTES = 2 * PIECE_BYTES;
/** A chunk of a snapshot, or a chunk of the image with its copy. */
export const CHUNK_BYTES = 512 * 1024;
/** The common owner of all tokens that no controller has accepted yet. */
const UNVERIFIED = "";
const MAX_TRIES = 10;

export interface Admission {
  /**
   * The read of one broker's metadata can use a reserve, if its client has the permission of
   * brokers.
   */
  readonly isOfBroker?: boolean;
  /** The memory that is reserved until the size of the result is known. */
  readonly sizeBytes?: number;
  /** Set when a refusal would break off a response, which therefore waits longer. */
  readonly hasBegun?: boolean;
}

/** Thrown for the response to a read while no memory is free. */
class NoMemory extends Error {
  readonly sizeBytes: number;

  constructor(sizeBytes: number) {
    super(`No memory is free for a response of ${sizeBytes} bytes`);
    this.sizeBytes = sizeBytes;
  }
}

/**
 * Passes the body of the request to `use`. A controller authenticates the token of a large body
 * first. Throws an HttpError.
 */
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
 * Runs a large read in the turn of its client, once there is memory for the result. Throws 429 if
 * that takes too long. `work` has to make a call with the client's token, and must not wait for
 * changes. The memory stays reserved until the result is sent, as the body of `responseBody` or as
 * the next chunk of `responseStream`.
 */
export async function admitted<T>(
  context: GatewayContext,
  work: () => Promise<T>,
  { isOfBroker = false, sizeBytes = CHUNK_BYTES, hasBegun = false }: Admission = {},
): Promise<T> {
  const quorumClient = context.get("quorumClient");
  const credentials = quorumClient.request.identity?.credentials;
  const acceptedTokens = acceptedTokensOf(quorumClient.transport);
  const isUnverified = credentials && !hasBegun && !acceptedTokens.has(credentials);
  const reservation = reservationOf(context);
  try {
    reservation.release();
    if (!reservation.tryHold(sizeBytes, isUnverified ? UNVERIFIED : ownerOf(context))) {
      // Invalid tokens never wait here, where each one would have a turn of its own.
      if (isUnverified) await quorumClient.authenticate(null);
      const share =
        isOfBroker && (await hasBrokerPermission(quorumClient)) ? "brokers" : "admitted";
      const maxWaitMs = hasBegun ? WORK.gatewayChunkWaitMs : WORK.gatewayWaitMs;
      if (!(await reservation.awaitTurn(ownerOf(context), sizeBytes, maxWaitMs, share)))
        context.get("transfers").refuse("unsent-bytes");
    }
    const result = await work();
    if (credentials) acceptedTokens.add(credentials);
    return result;
  } catch (error) {
    reservation.release();
    if (credentials && error instanceof HttpError && error.status === 401)
      acceptedTokens.delete(credentials);
    throw error;
  }
}

async function hasBrokerPermission(quorumClient: QuorumClient): Promise<boolean> {
  const credentials = quorumClient.request.identity?.credentials;
  if (!credentials) return !quorumClient.access.isRequired;
  const acceptedTokens = acceptedTokensOf(quorumClient.transport);
  if (acceptedTokens.isOfBroker(credentials)) return true;
  try {
    await quorumClient.authenticate(onCluster(AclOperation.CLUSTER_ACTION));
  } catch (error) {
    if (error instanceof HttpError && error.status === 403) return false;
    throw error;
  }
  acceptedTokens.add(credentials, true);
  return true;
}

/**
 * Runs the handler of a route, with `admission` if its response is expected to be large. An
 * unexpectedly large one would occupy memory while it waited. So a read that then finds no free
 * memory drops its response, and runs once more in its turn. Throws 429.
 */
export async function respondWithinMemory(
  context: GatewayContext,
  handle: () => Promise<Response>,
  admission: Admission | null = null,
): Promise<Response> {
  context.set("isLimited", false);
  const respond = async () => counted(context, await handle());
  try {
    return await (admission === null ? respond() : admitted(context, respond, admission));
  } catch (error) {
    context.get("reservation")?.release();
    if (!(error instanceof NoMemory)) throw error;
    return respondWithinMemory(context, handle, { sizeBytes: error.sizeBytes });
  }
}

/**
 * For a later chunk of a response. The status has been sent, so the gateway retries in place of the
 * client.
 */
export async function withRetries<T>(context: GatewayContext, read: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await read();
    } catch (error) {
      const isTemporary = error instanceof HttpError && [429, 503].includes(error.status);
      if (!isTemporary || tries === MAX_TRIES) throw error;
      await wait(context.get("quorumClient").timers, 1000);
    }
  }
}

/** A response body in chunks. `nextChunk` uses `admitted` for the large ones. */
export function responseStream(
  context: GatewayContext,
  nextChunk: NextChunk,
): ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  const reservation = reservationOf(context);
  if (context.req.method !== "HEAD")
    return context.get("transfers").send(nextChunk, () => abortRequest(context), reservation);
  reservation.release();
  return new Blob([]).stream();
}

/** A response body of which every chunk is large. */
export function downloadStream(
  context: GatewayContext,
  nextChunk: NextChunk,
): ReadableStream<Uint8Array> {
  const read = async () => nextChunk();
  return responseStream(context, () => admitted(context, read, { hasBegun: true }));
}

/** A complete response body, for a handler that runs in `respondWithinMemory`. */
export function responseBody<T extends string | Uint8Array>(
  context: GatewayContext,
  body: T,
): T | ReadableStream<Uint8Array> {
  context.set("isLimited", true);
  context.set("bodyBytes", body.length);
  if (body.length <= SMALL_RESPONSE_BYTES) {
    context.get("reservation")?.release();
    return body;
  }
  if (context.req.method === "GET" && !reservationOf(context).tryHold(body.length))
    throw new NoMemory(body.length);
  const chunks = [typeof body === "string" ? new TextEncoder().encode(body) : (body as Uint8Array)];
  return responseStream(context, () => chunks.pop() ?? null);
}

/** The memory of the response. */
export function reservationOf(context: GatewayContext): Reservation {
  const reservation =
    context.get("reservation") ?? context.get("transfers").newReservation(ownerOf(context));
  context.set("reservation", reservation);
  return reservation;
}

/**
 * Counts a response that a handler has created without the functions above. Other statuses have
 * small bodies.
 */
async function counted(context: GatewayContext, response: Response): Promise<Response> {
  if (context.get("isLimited")) return response;
  if (response.status !== 200 && response.status !== 207) {
    context.get("reservation")?.release();
    return response;
  }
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
