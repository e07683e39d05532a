// Verifies a stopped quorum's data folder. It checks each controller, and then compares their
// states at a common offset. We work on copies, because SQLite writes to any database that it
// opens.

import { existsSync } from "node:fs";
import {
  judged,
  majorityDigest,
} from "../../../src/controller/repair/verification/comparison-round.ts";
import type { EpochEnd, StoredLog } from "../../../src/raft/storage/raft-log.ts";
import { controllerIdsOf } from "../../storage/data/controller-ids.ts";
import { requireStopped } from "../../storage/data/data-lock.ts";
import { findDatabase } from "../../storage/databases/controller-databases.ts";
import { Workspace } from "../sources/workspace.ts";
import type { ControllerResult, Result } from "./result.ts";
import { StoppedController } from "./stopped-controller.ts";

/** Throws if the folder has no database or its quorum is running. Damage is part of the result. */
export async function verifyFolder(
  data: string,
  onProgress: (line: string) => void,
): Promise<Result> {
  if (!existsSync(data)) throw new Error(`Data folder ${data} does not exist.`);
  requireStopped(data, "Verify the running quorum without --data, or stop it first.");
  if (controllerIdsOf(data).every((id) => findDatabase(data, id) === null)) {
    throw new Error(
      `${data} has no database of a controller. Use --data for the folder of \`quorate start\`.`,
    );
  }
  const workspace = new Workspace();
  const removeAndExit = (): void => {
    workspace.remove();
    process.exit(1);
  };
  // Use `on`, not `once`. npm forwards a duplicate signal, which would kill us during the cleanup.
  for (const signal of SIGNALS) process.on(signal, removeAndExit);
  try {
    return await verifyCopies(data, workspace, onProgress);
  } finally {
    for (const signal of SIGNALS) process.off(signal, removeAndExit);
    workspace.remove();
  }
}

/** The copies contain secrets, so an interrupted command removes them too. */
const SIGNALS = ["SIGINT", "SIGTERM"] as const;

async function verifyCopies(
  data: string,
  workspace: Workspace,
  onProgress: (line: string) => void,
): Promise<Result> {
  const controllers = controllerIdsOf(data).map((id) => {
    return new StoppedController(id, workspace, (text) => onProgress(`controller ${id}: ${text}`));
  });
  for (const controller of controllers) await controller.scrub(data);
  const common = commonEnd(controllers.flatMap(({ log }) => log ?? []));
  for (const controller of controllers) {
    const { log } = controller;
    await controller.replay(
      log !== null && common !== null && contains(log, common) ? common.endOffset : null,
    );
  }
  const digests = controllers.flatMap(({ result }) => result.digest ?? []);
  const majority = majorityDigest(digests, controllers.length);
  const results = controllers.map(({ result }): ControllerResult => {
    return result.digest === null ? result : { ...result, state: judged(result.digest, majority) };
  });
  return { isRunning: false, endOffset: common?.endOffset ?? null, controllers: results };
}

/** The latest point that the most logs share. Their ends can differ, and may be uncommitted. */
function commonEnd(logs: readonly StoredLog[]): EpochEnd | null {
  const ends = logs.flatMap((log) => logs.map(({ lastEpoch }) => log.endOffsetForEpoch(lastEpoch)));
  const countOf = (end: EpochEnd): number => logs.filter((log) => contains(log, end)).length;
  const [best] = ends.toSorted((a, b) => countOf(b) - countOf(a) || b.endOffset - a.endOffset);
  return best === undefined || countOf(best) === 0 ? null : best;
}

function contains(log: StoredLog, { endOffset, epoch }: EpochEnd): boolean {
  if (endOffset === 0 || endOffset < log.startOffset || endOffset > log.endOffset) return false;
  return epoch === (endOffset === log.startOffset ? log.startEpoch : log.epochAt(endOffset - 1));
}
