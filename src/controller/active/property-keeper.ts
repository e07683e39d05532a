/**
 * Gives a controller the kept properties of its log, and has the leader write those that its host
 * names. A majority of the voters must name the same values first. Otherwise a voter that has
 * missed a deployment would undo it when it leads (docs/internals/hosts.md#kept-properties).
 */

import * as v from "valibot";
import { majorityOf } from "../../raft/progress/high-watermark.ts";
import type { Replica } from "../../raft/replica.ts";
import type { KeptProperties } from "../../state/model/metadata-view.ts";
import { administratorOf, superUsersProblem } from "../config/administrator.ts";
import { type ControllerConfig, controllerConfig } from "../config/controller-config.ts";
import {
  AUTHORIZER,
  AUTHORIZER_GROUP,
  hasAuthorizer,
  KEPT_NAMES,
  type KeptByHost,
  keptRecord,
  nextKept,
  omittedValues,
  type PropertyValues,
  SUPER_USERS,
  valuesToKeep,
} from "../config/kept-properties.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import type { Scheduler } from "../engine/scheduling/scheduler.ts";
import type { PeerMessages } from "../quorum/peers/peer-messages.ts";
import type { Leadership } from "./leadership.ts";

interface KeeperParts {
  readonly settings: Settings;
  readonly metadata: LocalMetadata;
  readonly replica: Replica;
  readonly leadership: Leadership;
  readonly scheduler: Scheduler;
  readonly peerMessages: PeerMessages;
  readonly events: EventLog;
}

/** Asks what a voter names. It also passes on our imports, which that voter may have missed. */
const NAMED = {
  name: "named",
  request: v.object({ imported: v.optional(v.record(v.string(), v.string())) }),
  response: v.object({ text: v.string() }),
};
const RETRY_MS = 1000;
const UNLIMITED = { retentionBytes: Infinity, retentionMs: Infinity, historyRecords: Infinity };

export class PropertyKeeper {
  /** The newest values in the log, committed or not. Null while the state may lack them. */
  stored: KeptProperties | null = null;
  /** Why the named values cannot be kept; null if they can. */
  problem: string | null = null;
  readonly #parts: KeeperParts;
  #host: KeptByHost;
  readonly #given: PropertyValues;
  readonly #named: PropertyValues;
  /** Until we know the cluster's retention, we must not delete by the default one. */
  readonly #cautious: ControllerConfig;
  #position = "";
  #proposal: KeptProperties | null = null;
  /** Whether we have imported a value that the log lacks. */
  #hasImports = false;
  /** Our last question to the voters. `epoch` is the one that we led then, or -1. */
  #round = { epoch: Number.NaN, endMs: 0, pending: 0 };
  #agreedEpoch = Number.NaN;

  constructor(parts: KeeperParts, host: KeptByHost) {
    const { config } = parts.settings;
    this.#parts = parts;
    this.#host = host;
    this.#given = Object.fromEntries(config.properties);
    this.#named = valuesToKeep(this.#given);
    this.#cautious = { ...config, snapshots: { ...config.snapshots, ...UNLIMITED } };
    parts.settings.config = this.#cautious;
    parts.leadership.keeper = this;
    parts.peerMessages.serve(
      NAMED,
      () => null,
      ({ imported }) => {
        this.#host = { ...host, imported: valuesToKeep({ ...imported, ...this.#host.imported }) };
        this.#position = "";
        return { text: JSON.stringify(this.#named) };
      },
    );
  }

  /** Reads the record again if it may have changed. */
  beginBatch(nowMs: number): void {
    const { settings, metadata, replica } = this.#parts;
    const { log } = metadata;
    // A voter's log reaches at least to the record that made it one.
    const hasLog = !replica.isRefetching && (replica.isVoter || metadata.isCaughtUp(nowMs));
    if (log.isRebuilding || !(hasLog || replica.isLeader)) {
      this.stored = this.#proposal = null;
      settings.config = this.#cautious;
      return;
    }
    // After a truncation, another record can get the offset of the last change.
    const endOffset = Math.min(log.changeOffset("kept-properties") + 1, log.appliedEndOffset);
    const position = `${log.truncations} ${endOffset}`;
    if (this.stored === null ? !log.isApplied : position === this.#position) return;
    this.#position = position;
    this.#adopt(metadata.view().keptProperties());
  }

  settle(nowMs: number): void {
    this.beginBatch(nowMs);
    if (nowMs >= this.nextDeadlineMs()) this.#askVoters(nowMs);
  }

  nextDeadlineMs(): number {
    if (this.#proposal === null || (this.#ledEpoch < 0 && !this.#hasImports)) return Infinity;
    return this.#round.epoch === this.#ledEpoch ? this.#round.endMs : 0;
  }

  /**
   * Whether a new leader must wait for the voters before it becomes active. Otherwise the request
   * that wakes a parked cluster would be served with the values from before the last deployment.
   */
  isAsking(nowMs: number): boolean {
    this.beginBatch(nowMs);
    if (this.#proposal === null) return false;
    if (this.#round.epoch !== this.#ledEpoch) this.#askVoters(nowMs);
    const { pending, endMs } = this.#round;
    return this.#agreedEpoch !== this.#ledEpoch && pending > 0 && nowMs < endMs;
  }

  /** Appends the values that our host names, if a majority has agreed with them. */
  write(nowMs: number): undefined {
    const { leadership, metadata } = this.#parts;
    const { active } = leadership;
    if (active === null || this.#proposal === null || this.#agreedEpoch !== this.#ledEpoch) return;
    active.pipeline.append({ records: [keptRecord(this.#proposal)], atomic: true });
    metadata.log.applyAll();
    this.beginBatch(nowMs);
  }

  get #ledEpoch(): number {
    return this.#parts.replica.isLeader ? this.#parts.replica.epoch : -1;
  }

  #adopt(stored: KeptProperties): void {
    const next = nextKept(stored, this.#named, this.#host);
    // Where the log has no value or no authorizer, there is nothing to undo, so we do not wait.
    const turnsOn = hasAuthorizer(this.#named) && !stored.values[AUTHORIZER];
    const taken = Object.entries(stored.values).filter(
      ([name]) => !(turnsOn && AUTHORIZER_GROUP.includes(name)),
    );
    const problem = this.#problemOf(next);
    // Rejected super users must not apply, even if the log has none.
    const superUsers = problem !== null &&
      !turnsOn && { [SUPER_USERS]: this.#host.imported?.[SUPER_USERS] ?? null };
    const values = { ...next.values, ...superUsers, ...Object.fromEntries(taken) };
    this.#parts.settings.config = this.#configWith(values);
    if (problem !== null && problem !== this.problem)
      this.#parts.events.add("configuration-warning", { reason: problem });
    this.stored = stored;
    this.problem = problem;
    this.#proposal = textOf(next) !== textOf(stored) && problem === null ? next : null;
    const imports = Object.keys(this.#host.imported ?? {});
    this.#hasImports = imports.some((name) => !(name in stored.values));
  }

  #configWith(values: KeptProperties["values"]): ControllerConfig {
    const kept = valuesToKeep(values);
    const unnamed = Object.keys(omittedValues(kept, this.#named));
    const names = [this.#given[KEPT_NAMES] ?? [], unnamed].flat().join();
    const properties = { ...omittedValues(this.#given, this.#named), ...kept, [KEPT_NAMES]: names };
    const config = controllerConfig(properties);
    const administrator = administratorOf(this.#parts.settings);
    const isLockedOut = !(SUPER_USERS in kept) && superUsersProblem(config, administrator) !== null;
    return isLockedOut ? controllerConfig({ ...properties, [SUPER_USERS]: administrator }) : config;
  }

  #problemOf({ values }: KeptProperties): string | null {
    try {
      return superUsersProblem(this.#configWith(values), administratorOf(this.#parts.settings));
    } catch (error) {
      if (error instanceof RangeError) return error.message;
      throw error;
    }
  }

  #askVoters(nowMs: number): void {
    const { settings, replica, leadership, scheduler, peerMessages } = this.#parts;
    const text = JSON.stringify(this.#named);
    const voters = replica.voters();
    const round = { epoch: this.#ledEpoch, endMs: nowMs + RETRY_MS, pending: voters.length };
    this.#round = round;
    let missing = majorityOf(voters.length);
    const count = (response: { readonly text: string } | null): void => {
      round.pending -= 1;
      if (response?.text !== text || --missing !== 0 || round.epoch !== this.#ledEpoch) return;
      this.#agreedEpoch = round.epoch;
      if (leadership.isActive) scheduler.schedule({ lane: "client", run: (ms) => this.write(ms) });
    };
    for (const { id } of voters) {
      if (id === settings.controllerId) count({ text });
      else peerMessages.request(id, NAMED, { imported: this.#host.imported }, count);
    }
  }
}

function textOf(kept: KeptProperties): string {
  return JSON.stringify([keptRecord(kept).data.properties, kept.removalMs]);
}
