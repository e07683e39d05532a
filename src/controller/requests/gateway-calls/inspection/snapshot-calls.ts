/** Lists, creates and reads the snapshots of the active controller for the gateway. */

import type { WorkBudget } from "../../../../base/work-budget.ts";
import { WorkCost } from "../../../../base/work-budget.ts";
import type { InputOf } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import type { Snapshot } from "../../../../raft/storage/snapshot-store.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import {
  SNAPSHOT_ACTION,
  type SnapshotAction,
  type StorageFacts,
  snapshotName,
} from "../../../call-data/snapshots.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";
import type { StorageTasks } from "../../../storage/storage-tasks.ts";
import type { ApiAuthentication } from "../../authorization/api-authentication.ts";
import { onCluster } from "../../authorization/authorization.ts";
import { gatewayCall, SENDER_OR_GATEWAY, type Send } from "../../dispatch/call-entry.ts";
import { ownerOfIdentity } from "../../dispatch/request.ts";
import { permissionDenial } from "../../reads/queries/read-permissions.ts";
import type { ReadSource } from "../../reads/read-source.ts";

/**
 * The permission for each action. Reading needs CLUSTER_ACTION, because a snapshot contains
 * secrets.
 */
const OPERATIONS = {
  list: AclOperation.DESCRIBE,
  create: AclOperation.ALTER,
  read: AclOperation.CLUSTER_ACTION,
} as const;

const CHUNK_BYTES = 512 * 1024;

export interface SnapshotParts {
  readonly scheduler: Scheduler;
  readonly readSource: ReadSource;
  readonly authentication: ApiAuthentication;
  readonly storageTasks: StorageTasks;
  readonly budget: WorkBudget;
  readonly preference: { lastDownloadMs: number };
}

type SnapshotReply =
  | { readonly kind: "snapshots"; readonly storage: StorageFacts }
  | { readonly kind: "snapshot-part"; readonly snapshot: Snapshot; readonly bytes: Uint8Array };

const SNAPSHOT_INPUT = { sender: SENDER_OR_GATEWAY, action: SNAPSHOT_ACTION };

export const snapshotCalls = {
  snapshot: gatewayCall({
    input: SNAPSHOT_INPUT,
    servedBy: "reader",
    hasLargeReply: true,
    execute(parts: SnapshotParts, request, reply: Send<SnapshotReply>) {
      const run = (nowMs: number): undefined => {
        reply(executeSnapshotCall(parts, request, nowMs));
      };
      parts.scheduler.schedule({ lane: "read", owner: ownerOfIdentity(request.sender), run });
    },
  }),
};

/**
 * Checks the permission again for each call. The gateway has already counted the HTTP request
 * against the request rate.
 */
function executeSnapshotCall(
  parts: SnapshotParts,
  { sender, action }: InputOf<typeof SNAPSHOT_INPUT>,
  nowMs: number,
): SnapshotReply | ApiFailure {
  const { readSource, authentication, storageTasks, preference } = parts;
  if (!readSource.isServing) return readSource.redirection();
  const caller = authentication.authenticate(sender, {
    request: `Snapshot ${action.what}`,
    nowMs,
  });
  const refusal =
    caller instanceof ApiRefusal
      ? caller
      : permissionDenial(onCluster(OPERATIONS[action.what]), caller);
  if (refusal !== null) return refusal.reply;
  if (action.what !== "list") preference.lastDownloadMs = nowMs;
  if (action.what === "read") return readChunk(parts, action, nowMs);
  if (action.what === "create") storageTasks.generator.request(action.endOffset);
  return { kind: "snapshots", storage: storageTasks.facts(nowMs) };
}

function readChunk(
  { storageTasks, budget }: SnapshotParts,
  { id, position }: Extract<SnapshotAction, { what: "read" }>,
  nowMs: number,
): SnapshotReply | ApiFailure {
  const { snapshots } = storageTasks;
  const snapshot = snapshots.find(id);
  if (snapshot === null) {
    const latest =
      snapshots.latest === null
        ? "It has none."
        : `The latest is ${snapshotName(snapshots.latest)}.`;
    const message = `The active controller has no snapshot ${snapshotName(id)}. ${latest}`;
    return { kind: "refused", error: "RESOURCE_NOT_FOUND", message };
  }
  const bytes = snapshots.read(snapshot, position, CHUNK_BYTES);
  snapshots.onRead(snapshot, nowMs);
  budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
  return { kind: "snapshot-part", snapshot, bytes };
}
