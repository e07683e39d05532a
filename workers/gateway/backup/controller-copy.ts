/**
 * Downloads the log of one particular controller, which need not be the leader. The copy consists
 * of one line of JSON, the latest snapshot as a checkpoint file, and the batches after that
 * snapshot.
 */

import * as v from "valibot";
import { present } from "../../../src/base/assert.ts";
import { parkedReplyOf } from "../../../src/controller/call-data/parked.ts";
import type { CopyFacts, CopyRange } from "../../../src/controller/call-data/restore.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import { withDeadline } from "../../bindings/timers.ts";
import { unavailable } from "../http/kafka-error.ts";
import type { NextChunk } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readSourceProtection } from "../quorum/read-protection.ts";
import { replyError } from "../quorum/reply-error.ts";
import { count } from "../schemas/common-schemas.ts";
import { PROTECTION_FIELDS } from "./backup-header.ts";

export const COPY_HEADER = v.object({
  cluster_id: v.string(),
  controller_id: count,
  directory_id: v.string(),
  /** The end of the log, and the epoch of its last record. */
  end_offset: count,
  epoch: count,
  highest_epoch: count,
  /** A lower bound of the high watermark. */
  committed_end_offset: count,
  snapshot: v.nullable(v.object({ end_offset: count, epoch: count, size_bytes: count })),
  /** The addresses of the first voters of a hosted quorum. */
  bootstrap_servers: v.array(v.object({ host: v.string(), port: count })),
  ...PROTECTION_FIELDS,
});

const TIMEOUT_MS = 10_000;

/**
 * Starts a download, and returns the function that reads its chunks. Throws the controller's
 * refusal, or 503. Reading a chunk throws if the log has changed in any way other than growing
 * within one epoch.
 */
export async function openCopy(
  quorumClient: QuorumClient,
  { clusterId, controllerId }: { readonly clusterId: string; readonly controllerId: number },
): Promise<NextChunk> {
  const { facts } = await readChunk(quorumClient, controllerId, { what: "facts", start: 0 });
  const { end, snapshot } = facts;
  const header: v.InferOutput<typeof COPY_HEADER> = {
    cluster_id: clusterId,
    controller_id: controllerId,
    directory_id: facts.directoryId,
    end_offset: end.endOffset,
    epoch: end.epoch,
    highest_epoch: facts.highestEpoch,
    committed_end_offset: facts.committedEndOffset,
    snapshot: snapshot && {
      end_offset: snapshot.endOffset,
      epoch: snapshot.epoch,
      size_bytes: snapshot.sizeBytes,
    },
    bootstrap_servers: facts.bootstrapServers.map(({ host, port }) => ({ host, port })),
    ...(await readSourceProtection(quorumClient, controllerId)),
  };
  async function* chunks(): AsyncGenerator<Uint8Array, null> {
    yield new TextEncoder().encode(`${JSON.stringify(header)}\n`);
    for (const [what, first, limit] of [
      ["snapshot", 0, snapshot?.sizeBytes ?? 0],
      ["log", snapshot?.endOffset ?? 0, end.endOffset],
    ] as const) {
      for (let start = first; start < limit;) {
        const chunk = await readChunk(quorumClient, controllerId, { what, start });
        if (!isContinued(facts, chunk.facts) || chunk.next <= start)
          throw unavailable(`The log of controller ${controllerId} has changed. Read it again.`);
        start = chunk.next;
        yield new Uint8Array(chunk.next <= limit ? chunk.bytes : batchesBelow(chunk.bytes, limit));
      }
    }
    return null;
  }
  const unsent = chunks();
  return async () => (await unsent.next()).value;
}

function batchesBelow(bytes: Uint8Array, endOffset: number): Uint8Array {
  const batches = [...readBatches(bytes)].filter(({ lastOffset }) => lastOffset < endOffset);
  return bytes.subarray(
    0,
    batches.reduce((sum, batch) => sum + batch.bytes.length, 0),
  );
}

/** A log that still ends in the same epoch has kept its records. */
function isContinued(before: CopyFacts, now: CopyFacts): boolean {
  const keyOf = ({ directoryId, end, snapshot }: CopyFacts): string =>
    JSON.stringify([directoryId, end.epoch, snapshot]);
  return keyOf(before) === keyOf(now) && now.end.endOffset >= before.end.endOffset;
}

async function readChunk(
  { request, transport, timers }: QuorumClient,
  id: number,
  range: CopyRange,
) {
  const sender = present(request.identity, "the route requires authentication");
  const call = transport.call(id, { kind: "copy", sender, range });
  const reply = await withDeadline(timers, TIMEOUT_MS, call).catch(() => null);
  if (reply?.kind === "copy") return reply;
  const reason = reply === null ? "does not respond" : "has no usable log";
  throw (
    (reply && replyError(parkedReplyOf(reply) ?? reply)) ??
    unavailable(`Controller ${id} ${reason}.`)
  );
}
