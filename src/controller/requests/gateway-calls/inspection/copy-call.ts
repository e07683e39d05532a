/**
 * The call that downloads one controller's snapshot and log in chunks, including uncommitted
 * records. It works without a leader, so that a quorum that has lost its majority can be recovered.
 */

import { WorkCost } from "../../../../base/work-budget.ts";
import type { InputOf } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { readBatches } from "../../../../protocol/record-batch.ts";
import { endOf } from "../../../../raft/storage/raft-log.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import { COPY_RANGE, type CopyChunk } from "../../../call-data/restore.ts";
import { bootstrapEndpointsOf } from "../../../quorum/hosted-quorum.ts";
import { gatewayCall, SENDER, type Send } from "../../dispatch/call-entry.ts";
import { ownerOfIdentity } from "../../dispatch/request.ts";
import { denialWithoutLeader, type MemberParts } from "./member-state.ts";
import type { SnapshotParts } from "./snapshot-calls.ts";

const COPY_INPUT = { sender: SENDER, range: COPY_RANGE };

type CopyRequest = InputOf<typeof COPY_INPUT>;
type CopyReply = { readonly kind: "copy" } & CopyChunk;
type CopyParts = MemberParts & SnapshotParts;

const CHUNK_BYTES = 512 * 1024;

export const copyCalls = {
  copy: gatewayCall({
    input: COPY_INPUT,
    servedBy: "member",
    hasLargeReply: true,
    allowsStaleDenial: true,
    execute(parts: CopyParts, request, reply: Send<CopyReply>) {
      const run = (nowMs: number): undefined => {
        reply(executeCopyCall(parts, request, nowMs));
      };
      parts.scheduler.schedule({ lane: "read", owner: ownerOfIdentity(request.sender), run });
    },
  }),
};

/**
 * Checks the permission for every chunk. Without a leader, that check may be outdated
 * (SECURITY.md).
 */
function executeCopyCall(
  parts: CopyParts,
  request: CopyRequest,
  nowMs: number,
): CopyReply | ApiFailure {
  const { authentication, replica, metadata, storageTasks, settings } = parts;
  const { log } = metadata;
  // While we refetch our log, it may lack records that we have acknowledged.
  if (replica.isRefetching)
    return { kind: "behind", endOffset: log.endOffset, epoch: replica.epoch };
  const context = { request: "Read copy", nowMs, allowsStaleState: true };
  const caller = authentication.authenticate(request.sender, context);
  const refusal =
    caller instanceof ApiRefusal
      ? caller
      : denialWithoutLeader(parts, caller, AclOperation.CLUSTER_ACTION);
  if (refusal !== null) return refusal.reply;
  const { latest } = storageTasks.snapshots;
  const chunk = readChunk(parts, request.range);
  parts.budget.spend((WorkCost.LOG_KILOBYTE * chunk.bytes.length) / 1024);
  const facts = {
    directoryId: settings.membership.directoryId,
    end: endOf(log),
    highestEpoch: replica.epoch,
    committedEndOffset: Math.max(replica.highWatermark, log.committedEndOffset, 0),
    bootstrapServers: bootstrapEndpointsOf(settings.document),
    snapshot: latest && {
      endOffset: latest.endOffset,
      epoch: latest.epoch,
      sizeBytes: latest.sizeBytes,
    },
  };
  return { kind: "copy", facts, ...chunk };
}

function readChunk(
  { metadata: { log }, storageTasks: { snapshots } }: CopyParts,
  { what, start }: CopyRequest["range"],
) {
  if (what === "snapshot" && snapshots.latest !== null && start < snapshots.latest.sizeBytes) {
    const bytes = snapshots.read(snapshots.latest, start, CHUNK_BYTES);
    return { bytes, next: start + bytes.length };
  }
  const isInLog = what === "log" && start >= log.startOffset && start < log.endOffset;
  const bytes = isInLog ? log.read(start, CHUNK_BYTES, log.endOffset) : new Uint8Array(0);
  return { bytes, next: ([...readBatches(bytes)].at(-1)?.lastOffset ?? start - 1) + 1 };
}
