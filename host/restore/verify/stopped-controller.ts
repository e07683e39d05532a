// Checks a copy of the database of one stopped controller: the file, every checksum, and the state
// against a replay.

import { setImmediate as handleSignals } from "node:timers/promises";
import { DamageError } from "../../../src/base/damage-error.ts";
import { NewerFormatError } from "../../../src/base/malformed-error.ts";
import type { Steps } from "../../../src/base/steps.ts";
import { WorkBudget } from "../../../src/base/work-budget.ts";
import { ApplyingLog } from "../../../src/controller/engine/metadata/applying-log.ts";
import { FIRST_POSITION, scrubStep } from "../../../src/controller/repair/verification/scrub.ts";
import type { ScrubPosition } from "../../../src/controller/repair/verification/scrub-position.ts";
import { UnsupportedStorageError } from "../../../src/controller/storage/format-store.ts";
import { type NodeStores, sqlStores } from "../../../src/controller/storage/node-stores.ts";
import type { StoredLog } from "../../../src/raft/storage/raft-log.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { isSnapshotOf, stateDigest } from "../../../src/state/snapshots/state-digest.ts";
import { SqlVersionedStore } from "../../../src/state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { WriteBehindStore } from "../../../src/state/table/write-behind-store.ts";
import { findDatabase, incompletenessOf } from "../../storage/databases/controller-databases.ts";
import type { Workspace } from "../sources/workspace.ts";
import type { ControllerResult } from "./result.ts";

/** Progress is reported and signals are handled this often. */
const SLICE_MS = 200;
const SQLITE_FULL = 13;

export class StoppedController {
  readonly id: number;
  readonly #workspace: Workspace;
  readonly #onProgress: (text: string) => void;
  /** Null unless all checks so far have passed. */
  #opened: { readonly stores: NodeStores; readonly snapshots: Snapshots } | null = null;
  #hasFailed = false;
  result: ControllerResult;

  constructor(id: number, workspace: Workspace, onProgress: (text: string) => void) {
    this.id = id;
    this.#workspace = workspace;
    this.#onProgress = onProgress;
    this.result = {
      id,
      state: "unavailable",
      digest: null,
      detail: "It has no data in this folder.",
    };
  }

  /** Null unless `scrub` has found intact storage. */
  get log(): StoredLog | null {
    return this.#opened?.stores.log ?? null;
  }

  /** Checks the database in a data folder, and everything in it. */
  async scrub(data: string): Promise<void> {
    await this.#run("scrubbing", this.#scrubbing(data));
  }

  /**
   * Compares the state and the snapshots with a replay, and computes the digest at an end offset of
   * the log, if one is given.
   */
  async replay(endOffset: number | null): Promise<void> {
    if (this.#opened === null) return;
    const { stores, snapshots } = this.#opened;
    const { log, state } = stores;
    const replayed = new WriteBehindStore(new SqlVersionedStore(this.#workspace.openDatabase()));
    await this.#run("replaying the log", applying(log, replayed, snapshots));
    await this.#run("comparing the snapshots", comparingSnapshots(log, replayed, snapshots));
    const digest = await this.#run(
      "comparing the state",
      comparingState(log, state, replayed, snapshots),
    );
    if (digest === null) return;
    if (endOffset === null) {
      const detail = `It is intact, but its log (offsets ${log.startOffset} to ${log.endOffset}) has no offset in common with the others.`;
      this.result = { ...this.result, detail };
      return;
    }
    const common =
      endOffset === log.endOffset
        ? digest
        : await this.#run("computing the digest", stateDigest(replayed, endOffset - 1));
    const detail =
      state.wasOutdated === true
        ? "Another build wrote its state, which the next start rebuilds."
        : null;
    if (common !== null) this.result = { id: this.id, state: "computed", digest: common, detail };
  }

  *#scrubbing(data: string): Steps<void> {
    const lostCommits = incompletenessOf(data, this.id);
    if (lostCommits !== null) throw new DamageError("database", lostCommits);
    const path = findDatabase(data, this.id);
    if (path === null) return;
    const sql = this.#workspace.openDatabase(path);
    const finding = String(sql.all("PRAGMA integrity_check(1)")[0]?.integrity_check);
    if (finding !== "ok") throw new DamageError("database", finding.replaceAll("\n", " "));
    const stores = sqlStores(sql);
    if (stores.formats.load() === null) return;
    stores.elections.load();
    const snapshots = new Snapshots(stores.snapshots);
    const parts = { stores, state: stores.state, snapshots, budget: new WorkBudget() };
    for (let at: ScrubPosition | null = FIRST_POSITION; at !== null; at = scrubStep(parts, at))
      yield;
    if (stores.log.endOffset > 0) this.#opened = { stores, snapshots };
  }

  /**
   * Runs a check in time slices. Returns null if it or an earlier check fails. Local problems, such
   * as a full disk, are thrown instead of being reported as damage.
   */
  async #run<T>(activity: string, steps: Steps<T>): Promise<T | null> {
    if (this.#hasFailed) return null;
    try {
      for (;;) {
        this.#onProgress(activity);
        await handleSignals();
        for (const endMs = performance.now() + SLICE_MS; performance.now() < endMs;) {
          const { done, value } = steps.next();
          if (done === true) return value;
        }
      }
    } catch (error) {
      const { syscall, errcode } = error as NodeJS.ErrnoException & { errcode?: number };
      if (syscall !== undefined || errcode === SQLITE_FULL) throw error;
      this.result = { id: this.id, ...findingOf(error as Error), digest: null };
      this.#hasFailed = true;
      this.#opened = null;
      return null;
    }
  }
}

function findingOf(error: Error): Pick<ControllerResult, "state" | "detail"> {
  const { message } = error;
  if (error instanceof UnsupportedStorageError) return { state: "unavailable", detail: message };
  if (error instanceof NewerFormatError)
    return { state: "unavailable", detail: `Cannot check it: ${message}. Update Quorate.` };
  const detail = error instanceof DamageError ? `${error.part}: ${error.detail}` : message;
  return { state: "damaged", detail };
}

/** Brings a state to the end of the log, as a controller does after a start. */
function* applying(stored: StoredLog, state: VersionedStore, snapshots: Snapshots): Steps<void> {
  const budget = new WorkBudget();
  const log = new ApplyingLog(stored, state, { snapshots, budget });
  while (log.hasWork) {
    log.onCommit(log.endOffset);
    budget.reset();
    log.apply();
    yield;
  }
  const failure = log.applyFailure;
  if (failure === null) return;
  if (failure.error instanceof NewerFormatError) throw failure.error;
  throw new Error(
    `cannot apply the batch at offset ${failure.baseOffset}: ${failure.error.message}`,
  );
}

/**
 * Compares the snapshots with the replay. The replay starts from the snapshot at the log's start,
 * so that snapshot can only be checked against the other controllers.
 */
function* comparingSnapshots(
  log: StoredLog,
  replayed: VersionedStore,
  snapshots: Snapshots,
): Steps<void> {
  for (const snapshot of snapshots.live) {
    const { endOffset } = snapshot;
    if (endOffset <= log.startOffset) continue;
    if (yield* isSnapshotOf(snapshots.batches(snapshot), replayed, endOffset - 1)) continue;
    throw new DamageError("snapshot", `snapshot ${endOffset} differs from a replay of the log`);
  }
}

/** Returns the digest at the end of the log. */
function* comparingState(
  log: StoredLog,
  state: VersionedStore,
  replayed: VersionedStore,
  snapshots: Snapshots,
): Steps<string> {
  const digest = yield* stateDigest(replayed, log.endOffset - 1);
  if (state.wasOutdated === true) return digest;
  yield* applying(log, state, snapshots);
  if (digest === (yield* stateDigest(state, log.endOffset - 1))) return digest;
  throw new DamageError("state", "it differs from a replay of the snapshot and the log");
}
