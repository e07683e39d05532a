// Chooses the epoch and the snapshot with which the new controllers' log starts. If the source may
// be outdated, its snapshot is "renumbered" to skip any epochs and offsets that the old quorum may
// have used since (see `renumbering.ts`).

import { statSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
import {
  renumberedBatches,
  renumberedEpoch,
  renumberedId,
  type SourceSnapshot,
} from "../../src/controller/migration/restore/renumbering.ts";
import {
  epochByClock,
  MAX_SOURCE_EPOCH,
  MS_PER_EPOCH,
  takeoverEpoch,
} from "../../src/controller/migration/restore/takeover.ts";
import { showProgress } from "../output/progress.ts";
import type { FirstSnapshot } from "./first-snapshot.ts";
import type { Source } from "./source.ts";
import { checkpointBatches, writeChunks } from "./sources/batch-file.ts";

/**
 * Returns an epoch above the source's epochs and `replacedEpochs`. Throws if it leaves no room for
 * later elections, or if we must renumber and the clock shows a time before 2026.
 */
export function firstEpoch(source: Source, replacedEpochs: readonly number[] = []): number {
  const nowMs = Date.now();
  const clock = `the clock of this machine, which shows ${new Date(nowMs).toISOString()}`;
  if (source.isRenumbered && epochByClock(nowMs) === 0)
    throw new Error(`The new epochs follow from ${clock}. Correct it, and repeat the command.`);
  const highestEpoch = Math.max(source.highestEpoch, ...replacedEpochs);
  const { snapshot } = source;
  const epoch = source.isRenumbered
    ? renumberedEpoch(
        { timestampMs: snapshot.timestampMs, highestEpoch: snapshot.highestEpoch() },
        highestEpoch,
        nowMs,
      )
    : takeoverEpoch(highestEpoch, nowMs);
  if (epoch <= MAX_SOURCE_EPOCH) return epoch;
  throw new Error(
    `Unsupported first epoch ${epoch}. Allowed: at most ${MAX_SOURCE_EPOCH}. It follows from the epochs of the sources and from ${clock}.`,
  );
}

/** Waits for at most a second, so that a script cannot restore twice with the same epoch. */
export function waitForNextEpoch(): Promise<void> {
  return wait(MS_PER_EPOCH - (Date.now() % MS_PER_EPOCH));
}

/**
 * Returns the snapshot to start `epoch` from. If it must be renumbered, this writes a second file.
 */
export function snapshotFor({ snapshot, isRenumbered }: Source, epoch: number): FirstSnapshot {
  if (!isRenumbered) return snapshot;
  const path = `${snapshot.path}.${epoch}`;
  function* chunks() {
    let position = 0;
    for (const bytes of renumberedBatches(opened(snapshot), epoch)) {
      showProgress("Raising the epochs", position, snapshot.sizeBytes);
      position += bytes.length;
      yield { bytes };
    }
  }
  writeChunks(path, chunks());
  return { ...snapshot, id: renumberedId(epoch), path, sizeBytes: statSync(path).size };
}

function opened({ id, timestampMs, path }: FirstSnapshot): SourceSnapshot {
  return { id, timestampMs, batches: () => checkpointBatches(path) };
}
