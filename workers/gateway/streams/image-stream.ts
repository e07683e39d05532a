/** Streams the metadata image at one offset as lines of JSON, read chunk by chunk. */

import { concatBytes } from "../../../src/base/concat-bytes.ts";
import { IMAGE_CHUNK_BYTES } from "../../../src/controller/requests/reads/queries/watch/read-image-lines.ts";
import type { NextChunk } from "../http/transfers.ts";
import { admitted, withRetries } from "../routing/bodies.ts";
import type { GatewayContext } from "../routing/gateway-context.ts";

/**
 * Each chunk is one call, and the platform allows 1,000 for a request. A million partitions take
 * about 400.
 */
const ITEMS_PER_CHUNK = 2500;

const encoder = new TextEncoder();

/** Reads the first chunk before the response begins, so that errors get an HTTP status. */
export async function imageStream(context: GatewayContext, clusterId: string): Promise<NextChunk> {
  const quorumClient = context.get("quorumClient");
  const { request } = quorumClient;
  // Prefer the active controller, which has the pages that it built for watches. But a client that
  // names an offset must be served even without a leader.
  const method = request.consistency.kind === "committed" ? "readAtLeader" : "read";
  let after: string | null = null;
  let items = 0;
  const read = (limit: number) => quorumClient[method]({ what: "image", page: { after, limit } });
  const readChunk = async (hasBegun: boolean): Promise<Uint8Array> => {
    const admission = { sizeBytes: IMAGE_CHUNK_BYTES, hasBegun };
    const { lines, itemCount, next } = await admitted(
      context,
      () => read(ITEMS_PER_CHUNK),
      admission,
    );
    items += itemCount;
    after = next;
    return next === null ? concatBytes([lines, line({ type: "END", items })]) : lines;
  };
  // Fix the offset with a tiny read before waiting for memory. Requests that arrive together then
  // use the same offset, and can share their pages.
  await read(1);
  request.pinReadOffset();
  const start = line({ type: "IMAGE", cluster_id: clusterId, ...request.asOf });
  const ready = [concatBytes([start, await readChunk(false)])];
  // If a read fails here, the stream ends without END, which tells the client that it is
  // incomplete.
  return () => ready.pop() ?? (after === null ? null : withRetries(context, () => readChunk(true)));
}

function line(value: object): Uint8Array {
  return encoder.encode(`${JSON.stringify(value)}\n`);
}
