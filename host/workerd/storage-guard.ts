// Replaces damaged database files, which a controller cannot do from inside workerd. `Workerd`
// calls `beforeStart` before each start, and passes every line of output to `onLine`.
//
// If SQLite reports damage and a majority is intact without that controller, `onLine` asks for a
// restart. `beforeStart` then moves the database into quarantine, as it does when its own check of
// the files finds damage. The controller starts empty, and recovers from the other voters.
//
// A controller that is about to give up committed records uses the same restart to have its
// database copied first.

import { accessSync, constants, existsSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Damage } from "../../src/base/damage-error.ts";
import { logJson } from "../../src/base/log-json.ts";
import type { Salvaged } from "../../src/controller/node/part-event.ts";
import { type LogEvent, parseEvent } from "../output/log-event.ts";
import { databaseOf } from "../storage/databases/controller-databases.ts";
import { databaseDamage } from "../storage/databases/database-damage.ts";
import {
  completeQuarantine,
  DATABASE_FILES,
  endLoss,
  lossOf,
  quarantine,
  quarantineCommitted,
} from "../storage/databases/quarantine.ts";
import { salvage } from "../storage/databases/salvage.ts";
import { hasEveryCommit, mergeWriteAheadLog } from "../storage/databases/write-ahead-log.ts";
import { type DatabaseFailure, DatabaseFailures } from "./database-failures.ts";
import { IS_STORAGE_COMPLETE, LOST_STORAGE, QUARANTINED_LOGS, SALVAGED } from "./process-config.ts";
import type { VoterConditions } from "./recoveries.ts";

/** The `lossIfEmpty` of a controller that has been formatted. */
export const DATABASE_MISSING =
  "the database is missing or empty, although the controller has run before";

const DAMAGE_CODES = ["CORRUPT", "NOTADB"];
/**
 * A damaged schema or key causes these. They count as damage when a restart of the controller does
 * not help.
 */
const SUSPECT_CODES = ["ERROR", "CONSTRAINT", "MISMATCH"];
const MAX_SUSPECT_FAILURES = 3;
const REPAIRS = ["storage-lost", "storage-copied", "log-damaged"];
/** workerd's list of alarms. */
const ALARM_DATABASE = "metadata.sqlite";

interface StorageGuardOptions {
  /** The folder of the process. */
  readonly folder: string;
  /** The controllers in the process. */
  readonly controllerIds: readonly number[];
  readonly recoveries: VoterConditions;
  /**
   * If set, an empty database counts as lost, with this reason. Otherwise it counts as lost only
   * after a quarantine.
   */
  readonly lossIfEmpty?: string | undefined;
  readonly print: (line: string) => void;
}

/** What the output of one run of the process has shown. The maps are keyed by controller ID. */
class Run {
  readonly failures = new DatabaseFailures();
  readonly suspectCounts = new Map<number, number>();
  /** The controllers that have reported a role, and so have opened their database. */
  readonly openedIds = new Set<number>();
  readonly repairingIds = new Set<number>();
  /** The latest damage that we left in place because the quorum could not spare its controller. */
  tolerated: DatabaseFailure | null = null;
  isCaughtUp = false;
}

type Loss = Omit<Damage, "part">;

function requestedLoss({ detail, firstOffset, endOffset }: LogEvent): Loss {
  const lostOffsets = { firstOffset: Number(firstOffset), endOffset: Number(endOffset) };
  return { detail: String(detail), lostOffsets };
}

export class StorageGuard {
  readonly #options: StorageGuardOptions;
  /** The databases that the next start moves into quarantine, with the damage of each. */
  readonly #toQuarantine = new Map<number, string>();
  /** The databases that the next start copies, with the records that each is about to give up. */
  readonly #toCopy = new Map<number, Loss>();
  #run = new Run();

  constructor(options: StorageGuardOptions) {
    this.#options = options;
  }

  /**
   * Prepares the databases for a start, and returns the variables for the process. Throws if the
   * folder is unusable.
   */
  beforeStart(): Record<string, string> {
    const { folder, controllerIds, recoveries, lossIfEmpty } = this.#options;
    const wasCaughtUp = this.#run.isCaughtUp;
    this.#run = new Run();
    for (const id of controllerIds) recoveries.set(id, "starting");
    const copied = [...this.#toCopy].map(([id, loss]) => [id, this.#keepLog(id, loss)]);
    const lossReasons = new Map<number, string>();
    // A rescued vote is valid only for this run, in which the controller may vote again.
    const salvaged = new Map<number, Salvaged>();
    for (const id of controllerIds) {
      this.#prepareFolder(id);
      const rescued = this.#quarantineIfDamaged(id);
      if (rescued !== null) salvaged.set(id, rescued);
      const reason = lossOf(databaseOf(folder, id)) ?? lossIfEmpty;
      if (reason !== undefined) lossReasons.set(id, reason);
    }
    const isComplete =
      wasCaughtUp && controllerIds.every((id) => hasEveryCommit(databaseOf(folder, id)));
    return {
      [LOST_STORAGE]: JSON.stringify(Object.fromEntries(lossReasons)),
      [QUARANTINED_LOGS]: JSON.stringify(Object.fromEntries(copied)),
      ...(salvaged.size > 0 && { [SALVAGED]: JSON.stringify(Object.fromEntries(salvaged)) }),
      ...(isComplete && { [IS_STORAGE_COMPLETE]: "true" }),
    };
  }

  /** Records that the controllers have caught up, and so have everything they ever acknowledged. */
  onCaughtUp(): void {
    this.#run.isCaughtUp = true;
  }

  /**
   * To be called when the process has ended for a shutdown. Damaged files stay unchanged, for the
   * next start to find.
   */
  afterStop(): void {
    const { openedIds, tolerated } = this.#run;
    this.#run = new Run();
    for (const id of openedIds) {
      if (this.#toQuarantine.has(id) || tolerated?.controllerId === id) continue;
      const database = databaseOf(this.#options.folder, id);
      try {
        if (databaseDamage(database) === null) mergeWriteAheadLog(database);
      } catch (error) {
        this.#options.print(
          `controller ${id} keeps its write-ahead log: ${(error as Error).message}`,
        );
      }
    }
  }

  /**
   * Reads a line of the output. Returns the reason if the process must be ended and started again.
   */
  onLine(line: string): string | null {
    const { failures } = this.#run;
    if (!line.startsWith("{")) return this.#onFailure(failures.onMessage(line));
    if (
      !/^\{"event":"(database-|internal-|fault-|role-|storage-|quarantine-|log-damaged)/.test(line)
    )
      return null;
    const event = parseEvent(line);
    if (event === null) return null;
    if (event.event === "quarantine-requested") {
      this.#toCopy.set(Number(event.controllerId), requestedLoss(event));
      return `the log of controller ${event.controllerId} is copied into quarantine`;
    }
    this.#followRepair(event);
    return this.#onFailure(failures.onEvent(event));
  }

  /**
   * Decides again about tolerated damage. Returns the reason if the process must be ended and
   * started again.
   */
  reconsider(): string | null {
    const { tolerated } = this.#run;
    return tolerated === null ? null : this.#onDamage(tolerated);
  }

  /** Copies the database into quarantine, and adds the copy's location to the loss's `detail`. */
  #keepLog(controllerId: number, { detail, lostOffsets }: Loss): Loss {
    const folder = quarantineCommitted(
      databaseOf(this.#options.folder, controllerId),
      controllerId,
    );
    this.#toCopy.delete(controllerId);
    const time = new Date().toISOString();
    this.#options.print(logJson({ event: "log-quarantined", controllerId, detail, folder, time }));
    return { detail: `${detail}; they are kept in ${folder}`, lostOffsets };
  }

  #prepareFolder(controllerId: number): void {
    const database = databaseOf(this.#options.folder, controllerId);
    // In a shared process, one controller's unwritable files must not keep the others from
    // starting.
    if (this.#options.controllerIds.length === 1) requireWritable(database);
    // Delete workerd's alarms, which nothing checks for damage. They are not needed, because the
    // host starts each controller, which then sets a new alarm.
    for (const suffix of DATABASE_FILES)
      rmSync(join(dirname(database), ALARM_DATABASE + suffix), { force: true });
    completeQuarantine(database);
  }

  /** Returns what could be rescued from a damaged database, and null for an intact one. */
  #quarantineIfDamaged(controllerId: number): Salvaged | null {
    const database = databaseOf(this.#options.folder, controllerId);
    const detail = this.#toQuarantine.get(controllerId) ?? databaseDamage(database);
    if (detail === null) return null;
    const folder = quarantine(database, controllerId, detail);
    this.#toQuarantine.delete(controllerId);
    const salvaged = salvage(join(folder, basename(database)));
    const time = new Date().toISOString();
    const event = { event: "database-quarantined", controllerId, detail, folder, time };
    this.#options.print(logJson(event));
    return salvaged;
  }

  #followRepair({ event, controllerId, fault }: LogEvent): void {
    const { folder, recoveries } = this.#options;
    const { openedIds, repairingIds } = this.#run;
    const id = Number(controllerId);
    if (event === "role-changed") openedIds.add(id);
    else if (REPAIRS.includes(event)) repairingIds.add(id);
    else if (event === "fault-cleared" && REPAIRS.includes(String(fault))) repairingIds.delete(id);
    else return;
    if (repairingIds.has(id)) {
      const isClosed = event === "storage-lost" && !openedIds.has(id);
      recoveries.set(id, isClosed ? "closed" : "repairing");
      return;
    }
    // A controller that has a role without a repair has recovered in an earlier run.
    recoveries.set(id, "intact");
    try {
      endLoss(databaseOf(folder, id));
    } catch {
      // The marker has no effect on a formatted database, and the next change of the role removes
      // it.
    }
  }

  #onFailure(failure: DatabaseFailure | null): string | null {
    return failure !== null && this.#isDamage(failure) ? this.#onDamage(failure) : null;
  }

  #onDamage(failure: DatabaseFailure): string | null {
    const { recoveries } = this.#options;
    const { controllerId, reason } = failure;
    if (recoveries.canSpare(controllerId)) {
      this.#toQuarantine.set(controllerId, reason);
      recoveries.set(controllerId, "repairing");
      return `the database of controller ${controllerId} is damaged`;
    }
    // Keep the damaged database, because the controller may still be needed for a majority. We
    // decide again at the next failure, or when the host calls `reconsider`.
    this.#run.tolerated = failure;
    if (!this.#run.openedIds.has(controllerId)) recoveries.set(controllerId, "closed");
    return null;
  }

  #isDamage({ controllerId, code }: DatabaseFailure): boolean {
    if (!SUSPECT_CODES.includes(code)) return DAMAGE_CODES.includes(code);
    const count = (this.#run.suspectCounts.get(controllerId) ?? 0) + 1;
    this.#run.suspectCounts.set(controllerId, count);
    return count >= MAX_SUSPECT_FAILURES;
  }
}

/**
 * The message for the operator if a line of the output reports a database with another storage
 * version; otherwise null.
 */
export function unsupportedStorageIn(line: string): string | null {
  return line.startsWith('{"event":"storage-unsupported"')
    ? String(parseEvent(line)?.reason)
    : null;
}

function requireWritable(database: string): void {
  const paths = [dirname(database), ...DATABASE_FILES.map((suffix) => database + suffix)];
  for (const path of paths.filter(existsSync)) accessSync(path, constants.R_OK | constants.W_OK);
}
