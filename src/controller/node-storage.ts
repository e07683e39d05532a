/** Opens the storage of a controller, makes room when it is full, and repairs it when it is damaged (docs/internals/damage.md). */

import { type Damage, DamageError, type StoragePart } from "../base/damage-error.ts";
import { spaceOf } from "../base/sql.ts";
import type { WorkBudget } from "../base/work-budget.ts";
import { type Voter, VoterSet } from "../raft/membership/voter-set.ts";
import { endOf } from "../raft/storage/raft-log.ts";
import { Snapshots } from "../raft/storage/snapshots.ts";
import type { FaultName } from "./api/faults.ts";
import type { FormatDocument } from "./api/format-document.ts";
import type { ControllerConfig } from "./config/controller-config.ts";
import { formatController } from "./formatting.ts";
import type { CloneWatch } from "./health/clone-watch.ts";
import type { Faults } from "./health/faults.ts";
import type { PeerMessages } from "./health/peer-messages.ts";
import { Recovery } from "./health/recovery.ts";
import type { Remains } from "./health/recovery-rules.ts";
import type { NodeOptions, Salvaged } from "./node-event.ts";
import type { Database, NodeStores } from "./node-stores.ts";
import type { EventLog } from "./reporting/event-log.ts";
import { isNearlyFull, SpaceRecovery } from "./storage/space-recovery.ts";

const FAULT_OF_PART: Readonly<Record<StoragePart, FaultName>> = {
  state: "state-damaged",
  log: "log-damaged",
  snapshot: "log-damaged",
  election: "storage-lost",
  format: "storage-lost",
  database: "storage-lost",
  copy: "storage-copied",
  "committed-records": "committed-records-lost",
};

interface NodeStorageOptions {
  readonly controllerId: number;
  readonly database: Database;
  readonly config: ControllerConfig;
  /** `NodeOptions.document` */
  readonly document: FormatDocument | null;
  /** `NodeOptions.salvaged` */
  readonly salvaged: Salvaged | null;
  readonly faults: Faults;
  readonly events: EventLog;
  readonly budget: WorkBudget;
  readonly peerMessages: PeerMessages;
  readonly clones: CloneWatch;
  /** Creates the controller on its stores. `postponed` is damage that remains for now. Can throw a DamageError. */
  open(stores: NodeStores, postponed: Damage | null, nowMs: number): void;
}

export class NodeStorage {
  readonly #options: NodeStorageOptions;
  #recovering: { readonly recovery: Recovery; readonly damage: Damage } | null = null;
  #spaceRecovery: SpaceRecovery | null = null;

  constructor(options: NodeStorageOptions) {
    this.#options = options;
  }

  /** Null unless damage keeps the storage closed. */
  get recovery(): Recovery | null {
    return this.#recovering?.recovery ?? null;
  }

  /** Null unless a lack of room keeps the storage closed. */
  get spaceRecovery(): SpaceRecovery | null {
    return this.#spaceRecovery;
  }

  /** The format of a closed storage; null if it is open, or the format is lost. */
  get document(): FormatDocument | null {
    return (this.recovery ?? this.#spaceRecovery)?.document ?? null;
  }

  /** Opens the storage or begins a recovery. */
  start({ damage, lostStorage, wasFull = false, nowMs }: NodeOptions): void {
    const { database } = this.#options;
    const isLost = lostStorage != null && verified(() => database.formats().load()) === null;
    const found = isLost ? ({ part: "database", detail: lostStorage } as const) : damage;
    const failure = found ?? verified(() => this.#openIfRoom(wasFull, nowMs));
    if (failure) this.#repair(failure, null, nowMs);
  }

  nextDeadlineMs(): number {
    if (this.#spaceRecovery !== null) return 0;
    return this.recovery?.nextDeadlineMs() ?? Number.POSITIVE_INFINITY;
  }

  /** To be called after each batch of events. */
  settle(nowMs: number): void {
    if (this.#spaceRecovery?.settle(nowMs)) {
      this.#spaceRecovery = null;
      this.#open(null, nowMs);
    }
    if (this.#recovering === null) return;
    const { recovery, damage } = this.#recovering;
    const outcome = recovery.settle(nowMs);
    const clone = this.#options.clones.damage;
    if (clone !== null)
      this.#options.faults.explain("storage-copied", `copy: ${clone.detail}`, nowMs);
    else if (recovery.unconfirmedVoteReason !== null) {
      const detail = `${damage.part}: ${damage.detail}; ${recovery.unconfirmedVoteReason}`;
      this.#options.faults.explain(FAULT_OF_PART[damage.part], detail, nowMs);
    } else if (recovery.blockedReason !== null)
      this.#options.faults.explain("repair-blocked", recovery.blockedReason, nowMs);
    if (outcome === null) return;
    if (outcome.kind === "reopen") {
      this.#open(damage, nowMs);
      return;
    }
    const { database } = this.#options;
    database.discard("all");
    database.formats().save(outcome.document);
    database.elections().save(outcome.election);
    this.#recovering = null;
    this.#options.open(database.stores(), null, nowMs);
  }

  #openIfRoom(wasFull: boolean, nowMs: number): undefined {
    const stores = this.#formatted(this.#options.database.stores());
    const document = wasFull || isNearlyFull(spaceOf(stores)) ? stores.formats.load() : null;
    if (document === null) this.#options.open(stores, null, nowMs);
    else this.#spaceRecovery = new SpaceRecovery(stores, document, this.#options);
  }

  #open(postponed: Damage | null, nowMs: number): void {
    const { database, open } = this.#options;
    const damage = verified(() => open(this.#formatted(database.stores()), postponed, nowMs));
    if (damage instanceof DamageError) this.#repair(damage, postponed, nowMs);
    else this.#recovering = null;
  }

  /** Throws a RangeError if the document of the host does not fit the database or the properties. */
  #formatted(stores: NodeStores): NodeStores {
    const { document, controllerId, config } = this.#options;
    if (document === null) return stores;
    const stored = stores.formats.load();
    const isOwn =
      stored?.clusterId === document.clusterId &&
      stored.node?.directoryId === document.node?.directoryId;
    if (isOwn && stored.node?.id === controllerId) return stores;
    const options = { controllerId, config, prepare: () => null };
    const reply = formatController(stores, document, options);
    if (reply.kind === "refused") throw new RangeError(reply.message);
    return stores;
  }

  #repair(damage: Damage, postponed: Damage | null, nowMs: number): void {
    const { database, faults } = this.#options;
    const { part, detail } = damage;
    const fault = FAULT_OF_PART[part];
    // An empty state that fails again shows a bug. Another attempt would not end.
    if (part === "state" && faults.has(fault)) throw new DamageError(part, detail);
    faults.raise(fault, `${part}: ${detail}`, nowMs);
    if (part === "state") {
      database.discard("state");
      this.#open(postponed, nowMs);
      return;
    }
    if (this.#options.document?.isFollower) {
      // A follower has promised nothing, so it starts anew. It keeps records that its cluster has lost, and its host stops it.
      if (part !== "committed-records") database.discard("all");
      this.#options.open(this.#formatted(database.stores()), null, nowMs);
      return;
    }
    if (this.#recovering !== null) return;
    const remains = this.#remains(fault);
    const recovery = new Recovery(this.#options, remains, nowMs);
    this.#recovering = { recovery, damage };
  }

  #remains(fault: FaultName): Remains {
    const { database, faults, salvaged } = this.#options;
    const document = verified(() => database.formats().load());
    const election = verified(() => database.elections().load());
    if (document === null || document instanceof DamageError) {
      // Once the controller has used the new database, the salvaged vote is outdated.
      const isUnused = document === null && election === null;
      const kept = (isUnused && salvaged) || { election: null, logEnd: null };
      return { document: this.#options.document, ...kept, isEmpty: true };
    }
    const voters = verified(() => storedVoters(database));
    const logEnd = verified(() => endOf(database.stores().log));
    return {
      document,
      election: election instanceof DamageError ? null : election,
      isOutdated: fault === "storage-lost" || fault === "storage-copied",
      logEnd: logEnd instanceof DamageError ? null : logEnd,
      isRepeated: fault === "log-damaged" && (faults.report.faultCounts[fault] ?? 0) > 1,
      voters: voters instanceof DamageError ? [] : voters,
    };
  }
}

function storedVoters(database: Database): readonly Voter[] {
  const { log, snapshots } = database.stores();
  return new VoterSet([], log, new Snapshots(snapshots)).voters;
}

/** The result of `read`, or its DamageError. Opening the stores leaves them consistent at every step. */
function verified<T>(read: () => T): T | DamageError {
  try {
    return read();
  } catch (error) {
    if (error instanceof DamageError) return error;
    throw error;
  }
}
