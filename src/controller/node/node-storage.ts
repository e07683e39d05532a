/**
 * Opens a node's storage, and so decides which state the node is in. Normally `start` finds a
 * healthy database and returns an `OpenNode`. A full database is cleaned first, and a damaged one
 * is repaired (docs/internals/damage.md). The node calls `continueRecovery` after each batch of
 * events until that work is done.
 */

import { type Damage, DamageError, type StoragePart, verified } from "../../base/damage-error.ts";
import { spaceOf } from "../../base/sql.ts";
import { type Voter, VoterSet } from "../../raft/membership/voter-set.ts";
import { endOf } from "../../raft/storage/raft-log.ts";
import { Snapshots } from "../../raft/storage/snapshots.ts";
import type { FaultName } from "../call-data/faults.ts";
import { Recovery } from "../repair/recovery/recovery.ts";
import type { Remains } from "../repair/recovery/recovery-rules.ts";
import type { Database, NodeStores } from "../storage/node-stores.ts";
import { isNearlyFull, SpaceRecovery } from "../storage/space-recovery.ts";
import { DamagedNode, FullNode, UnformattedNode } from "./closed-node.ts";
import { createParts, type Opening } from "./controller-parts.ts";
import { formatController } from "./formatting.ts";
import type { NodeContext } from "./node-context.ts";
import { OpenNode } from "./open-node.ts";
import type { NodeOptions } from "./part-event.ts";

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

export type State = UnformattedNode | DamagedNode | FullNode | OpenNode;

/** One attempt to open the storage. */
interface Attempt extends Omit<Opening, "isRestart"> {
  /** The recovery that has asked for the attempt. It continues if the attempt finds damage. */
  readonly recovering?: DamagedNode;
}

export class NodeStorage {
  readonly #database: Database;
  readonly #context: NodeContext;
  readonly #options: NodeOptions;

  constructor(database: Database, context: NodeContext, options: NodeOptions) {
    this.#database = database;
    this.#context = context;
    this.#options = options;
  }

  /** The first state of the node. */
  start(): State {
    const { damage, lostStorage, isStorageComplete, nowMs } = this.#options;
    const attempt = { damage: null, isStorageComplete, nowMs };
    if (lostStorage != null && verified(() => this.#database.formats().load()) === null)
      return this.#repair({ part: "database", detail: lostStorage }, attempt);
    if (damage != null) return this.#repair(damage, attempt);
    const state = verified(() => this.#openIfRoom(attempt));
    return state instanceof DamageError ? this.#repair(state, attempt) : state;
  }

  /** Opens a node that has just stored its format document. */
  afterFormatting(stores: NodeStores, nowMs: number): State {
    return this.#stateOn(stores, { damage: null, isRestart: false, nowMs });
  }

  /** Advances a recovery, if there is one, and returns the node's next state. */
  continueRecovery(current: State, nowMs: number): State {
    const hasRoom = current instanceof FullNode && current.recovery.settle(nowMs);
    const state = hasRoom ? this.#open({ damage: null, nowMs }) : current;
    return state instanceof DamagedNode ? this.#continueRepair(state, nowMs) : state;
  }

  #continueRepair(state: DamagedNode, nowMs: number): State {
    const outcome = state.recovery.settle(nowMs);
    this.#explainWait(state, nowMs);
    if (outcome === null) return state;
    if (outcome.kind === "reopen")
      return this.#open({ damage: state.damage, recovering: state, nowMs });
    const database = this.#database;
    database.discard("all");
    database.formats().save(outcome.document);
    database.elections().save(outcome.election);
    return this.#stateOn(database.stores(), { damage: null, isRestart: true, nowMs });
  }

  #explainWait({ recovery, damage }: DamagedNode, nowMs: number): void {
    const { clones, faults } = this.#context;
    if (clones.damage !== null) {
      faults.explain("storage-copied", `copy: ${clones.damage.detail}`, nowMs);
    } else if (recovery.unconfirmedVoteReason !== null) {
      const detail = `${damage.part}: ${damage.detail}; ${recovery.unconfirmedVoteReason}`;
      faults.explain(FAULT_OF_PART[damage.part], detail, nowMs);
    } else if (recovery.blockedReason !== null) {
      faults.explain("repair-blocked", recovery.blockedReason, nowMs);
    }
  }

  /** Can throw a DamageError. */
  #openIfRoom(attempt: Attempt): State {
    const stores = this.#formattedStores();
    const isFull = this.#options.wasFull === true || isNearlyFull(spaceOf(stores));
    const document = isFull ? stores.formats.load() : null;
    if (document !== null) return new FullNode(new SpaceRecovery(stores, document, this.#context));
    return this.#stateOn(stores, { ...attempt, isRestart: true });
  }

  #open(attempt: Attempt): State {
    const opening = { ...attempt, isRestart: true };
    const state = verified(() => this.#stateOn(this.#formattedStores(), opening));
    return state instanceof DamageError ? this.#repair(state, attempt) : state;
  }

  /** Can throw a DamageError. */
  #stateOn(stores: NodeStores, opening: Opening): UnformattedNode | OpenNode {
    const { origin, outbox, peerMonitor } = this.#context;
    origin.store(stores.formats);
    const document = stores.formats.load();
    if (document === null) return new UnformattedNode(stores);
    const parts = createParts(stores, document, this.#context, opening);
    stores.log.flush();
    peerMonitor.onOpen({ replica: parts.replica, log: stores.log });
    return new OpenNode(stores, parts, outbox);
  }

  /**
   * Opens the stores, and formats them if they are empty and the host has supplied a document.
   * Throws a RangeError if that document conflicts with the database or the properties.
   */
  #formattedStores(): NodeStores {
    const stores = this.#database.stores();
    const { document } = this.#options;
    const { controllerId, config } = this.#context;
    if (document == null) return stores;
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

  #repair(damage: Damage, attempt: Attempt): State {
    const { faults } = this.#context;
    const { part, detail } = damage;
    const { nowMs } = attempt;
    const fault = FAULT_OF_PART[part];
    // We have just discarded the state, so a second failure is a bug. Retrying would loop forever.
    if (part === "state" && faults.has(fault)) throw new DamageError(part, detail);
    faults.raise(fault, `${part}: ${detail}`, nowMs);
    if (part === "state") {
      this.#database.discard("state");
      return this.#open(attempt);
    }
    if (this.#options.document?.isFollower) {
      // No quorum relies on a read replica, so it can simply start from scratch. But if it has
      // records that its cluster has lost, it keeps them, and its host stops it.
      if (part !== "committed-records") this.#database.discard("all");
      return this.#stateOn(this.#formattedStores(), { ...attempt, damage: null, isRestart: true });
    }
    if (attempt.recovering !== undefined) return attempt.recovering;
    return new DamagedNode(new Recovery(this.#context, this.#remains(fault), nowMs), damage);
  }

  #remains(fault: FaultName): Remains {
    const database = this.#database;
    const { faults } = this.#context;
    const { salvaged } = this.#options;
    const document = verified(() => database.formats().load());
    const election = verified(() => database.elections().load());
    if (document === null || document instanceof DamageError) {
      // The host may have salvaged a vote from the old database. That vote is outdated as soon as
      // the controller has written to the new database.
      const isUnused = document === null && election === null;
      const kept = (isUnused && salvaged) || { election: null, logEnd: null };
      return { document: this.#options.document ?? null, ...kept, isEmpty: true };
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
