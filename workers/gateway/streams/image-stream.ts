/** Streams the metadata image at one offset as lines of JSON, read part by part. */

import type { ReadResult } from "../../../src/controller/http/read-table.ts";
import { itemJson } from "../../../src/controller/reads/item-json.ts";
import type { NextPart } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";

/** Each part is one call, and the platform limits the calls per request. A million partitions take 250 calls. */
const ITEMS_PER_PART = 4000;

/** Reads the first part before the response begins, so that errors get an HTTP status. */
export async function imageStream(
  quorumClient: QuorumClient,
  clusterId: string,
): Promise<NextPart> {
  const read = (after: string | null) =>
    ({ what: "image", page: { after, limit: ITEMS_PER_PART } }) as const;
  let items = 0;
  let after: string | null = null;
  const linesOf = (part: Extract<ReadResult, { what: "image" }>): string => {
    items += part.items.length;
    after = part.next;
    const end = after === null ? line({ type: "END" as const, items }) : "";
    return part.items.map((item) => line(itemJson(item))).join("") + end;
  };
  const first = linesOf(await quorumClient.read(read(null)));
  const { offset = 0, epoch = 0 } = quorumClient.request.asOf ?? {};
  const encoder = new TextEncoder();
  const ready = [line({ type: "IMAGE" as const, cluster_id: clusterId, offset, epoch }) + first];
  return async () => {
    if (ready.length > 0) return encoder.encode(ready.pop());
    if (after === null) return null;
    // If a read fails here, the stream ends without END, which tells the client that it is incomplete.
    const part = await quorumClient.read(read(after), {
      kind: "at-offset",
      offset,
      anywhere: false,
    });
    return encoder.encode(linesOf(part));
  };
}

function line(value: object): string {
  return `${JSON.stringify(value)}\n`;
}
