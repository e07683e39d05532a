/**
 * Passes everything that happens in a run to the invariants, and keeps the history that is checked
 * at the end.
 */

import { decodeRecord, type MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import type { TopicOperation } from "../linear/topic-model.ts";
import type { Message } from "../messages/replica-log.ts";
import type { Coverage } from "../tool/coverage.ts";
import { CommittedHistory } from "./committed-history.ts";
import type { ControllerHost } from "./controller-host.ts";
import { isHeld, MIN_ISR } from "./logged-minimums.ts";
import {
  type ArrivedHeartbeat,
  type CommittedEntry,
  type Entry,
  type IdempotentResponse,
  type Invariant,
  InvariantBroken,
  type MessageStorage,
  type MinimumRequest,
  type Probe,
  type RegistrationEvent,
  type ReplicaView,
  type Restore,
  type SettingAcknowledgement,
  type UncleanElection,
} from "./observation.ts";
import type { SettingChange } from "./setting.ts";
import type { Trace } from "./trace.ts";

export class InvariantChecker {
  committedHistory = new CommittedHistory();
  readonly operations: TopicOperation[] = [];
  readonly #trace: Trace;
  readonly #coverage: Coverage;
  #invariants: readonly Invariant[] = [];
  #onReplica: readonly Invariant[] = [];
  #onReleased: readonly Invariant[] = [];
  #onCommitted: readonly Invariant[] = [];
  readonly #views = new Map<number, ReplicaView>();

  constructor(invariants: readonly Invariant[], trace: Trace, coverage: Coverage) {
    this.#trace = trace;
    this.#coverage = coverage;
    this.#check(invariants);
  }

  /** Ends the invariants that assume one unbroken log. */
  beginRestores(): void {
    this.#check(this.#invariants.filter(({ onRestored }) => onRestored !== undefined));
  }

  restored(restore: Restore): void {
    this.committedHistory = new CommittedHistory(restore.start.endOffset);
    this.#views.clear();
    for (const invariant of this.#invariants) invariant.onRestored?.(restore);
  }

  #check(invariants: readonly Invariant[]): void {
    this.#invariants = invariants;
    this.#onReplica = invariants.filter(({ onReplica }) => onReplica !== undefined);
    this.#onReleased = invariants.filter(({ onReleased }) => onReleased !== undefined);
    this.#onCommitted = invariants.filter(({ onCommitted }) => onCommitted !== undefined);
  }

  /** A controller after a transaction; true when it leads a new epoch. */
  afterTransaction(view: ReplicaView): boolean {
    const before = this.#views.get(view.id);
    this.#views.set(view.id, view);
    const isNew = this.#logRole(view, before);
    for (const invariant of this.#onReplica) invariant.onReplica?.(view);
    return isNew && view.role === "leader";
  }

  /** The transaction of this view is on disk, and its outputs leave. */
  released(host: ControllerHost, view: ReplicaView): void {
    for (const invariant of this.#onReleased) invariant.onReleased?.(view);
    this.reportedCommitted(host, view);
  }

  /** An output that depends on this high watermark leaves. */
  reportedCommitted(host: ControllerHost, view: ReplicaView): void {
    if (view.highWatermark > this.committedHistory.endOffset) this.#commit(host, view);
  }

  voted(voter: ControllerHost, epoch: number, candidateId: number): void {
    const { election } = voter.disk;
    const stored =
      election === null ? null : { epoch: election.leaderEpoch, votedId: election.votedId };
    const vote = { voterId: voter.id, epoch, candidateId, stored };
    for (const invariant of this.#invariants) invariant.onVote?.(vote);
  }

  /** All writes of a controller are on disk. */
  durable(host: ControllerHost): void {
    const view = { id: host.id, epoch: host.disk.election?.leaderEpoch ?? 0 };
    for (const invariant of this.#invariants) invariant.onDurable?.(view);
  }

  diskLost(id: number): void {
    this.#views.delete(id);
    for (const invariant of this.#invariants) invariant.onDiskLost?.(id);
  }

  /** A voter is about to lose durable writes, by a fault or by its repair. */
  beforeLoss({ id, disk: { log, durableEndOffset } }: ControllerHost, isNoticed: boolean): void {
    this.#views.delete(id);
    const entries = log.entries.filter(({ lastOffset }) => lastOffset < durableEndOffset);
    for (const invariant of this.#invariants) invariant.onWritesLost?.({ id, entries, isNoticed });
  }

  heartbeatArrived(heartbeat: ArrivedHeartbeat): void {
    for (const invariant of this.#invariants) invariant.onHeartbeat?.(heartbeat);
  }

  brokerEnded(brokerId: number, epoch: bigint): void {
    for (const invariant of this.#invariants) invariant.onBrokerEnded?.(brokerId, epoch);
  }

  leaving(brokerId: number): void {
    for (const invariant of this.#invariants) invariant.onControlledShutdown?.(brokerId);
  }

  attempt(serial: number, partitions: number): void {
    for (const invariant of this.#invariants) invariant.onAttempt?.(serial, partitions);
  }

  /** Adds an operation to the history. `offset` is the one in its response. */
  recordOperation(operation: TopicOperation, serial: number, offset: number | null): void {
    this.operations.push(operation);
    this.#trace.log(`client ${operation.client}`, () => formatOperation(operation, offset));
    if (operation.output === null) return;
    const acknowledgement = { serial, operation, offset };
    for (const invariant of this.#invariants) {
      invariant.onAcknowledged?.(acknowledgement, this.committedHistory.endOffset);
    }
  }

  /** A batch was sent to a broker, or to a client that reads the log. */
  served(entry: Entry, to: number): void {
    for (const invariant of this.#invariants) invariant.onServed?.(entry, to);
  }

  producerIdsAllocated(first: bigint, count: number, toBroker: number): void {
    for (const invariant of this.#invariants)
      invariant.onProducerIdsAllocated?.(first, count, toBroker);
  }

  changeValidated(change: SettingChange): void {
    for (const invariant of this.#invariants) invariant.onValidateOnly?.(change);
  }

  settingAcknowledged(answer: SettingAcknowledgement): void {
    this.#coverage.count(`setting ${answer.key.slice(0, answer.key.indexOf(" "))}`);
    for (const invariant of this.#invariants) {
      invariant.onSettingAcknowledged?.(answer, this.committedHistory.endOffset);
    }
  }

  idempotentResponse(answer: IdempotentResponse): void {
    for (const invariant of this.#invariants) invariant.onIdempotentResponse?.(answer);
  }

  probed(probe: Probe): void {
    const { allowed, byLeader } = probe;
    this.#coverage.count(
      `probe ${allowed ? "allowed" : "refused"}${byLeader ? " by a leader" : ""}`,
    );
    for (const invariant of this.#invariants) invariant.onProbe?.(probe);
  }

  uncleanElectionRequested(election: UncleanElection): void {
    for (const invariant of this.#invariants) invariant.onUncleanElectionRequested?.(election);
  }

  uncleanElectionDone(id: number): void {
    for (const invariant of this.#invariants) invariant.onUncleanElectionDone?.(id);
  }

  minimumRequested(request: MinimumRequest): void {
    for (const invariant of this.#invariants) invariant.onMinimumRequested?.(request);
  }

  minimumAnswered(request: MinimumRequest): void {
    for (const invariant of this.#invariants) invariant.onMinimumAnswered?.(request);
  }

  registrationEvent(brokerId: number, event: RegistrationEvent): void {
    for (const invariant of this.#invariants) invariant.onRegistrationEvent?.(brokerId, event);
  }

  quiet(atMs: number): void {
    for (const invariant of this.#invariants) invariant.onQuiet?.(atMs);
  }

  operationStuck(): void {
    for (const invariant of this.#invariants) invariant.onOperationStuck?.();
  }

  storesMessages(disks: MessageStorage["disks"]): void {
    const count = (situation: string) => this.#coverage.count(situation);
    for (const invariant of this.#invariants) invariant.onMessageStorage?.({ disks, count });
  }

  messagesAcknowledged(key: string, messages: readonly Message[]): void {
    this.#coverage.count("messages: acknowledged");
    for (const invariant of this.#invariants) invariant.onMessagesAcknowledged?.(key, messages);
  }

  messagesTruncated(key: string, brokerId: number, messages: readonly Message[]): void {
    this.#coverage.count("messages: truncated");
    for (const invariant of this.#invariants)
      invariant.onMessagesTruncated?.(key, brokerId, messages);
  }

  brokerDisksLeaving(brokerId: number): void {
    for (const invariant of this.#invariants) invariant.onBrokerDisksLeaving?.(brokerId);
  }

  #commit(host: ControllerHost, by: ReplicaView): void {
    const { log } = host.disk;
    const all = [...this.#views.values()];
    const from = this.committedHistory.endOffset;
    const bytes = log.read(from, Number.MAX_SAFE_INTEGER, by.highWatermark);
    for (const batch of readBatches(bytes)) {
      const entry = log.entryAt(batch.baseOffset);
      if (entry === null || batch.baseOffset !== this.committedHistory.endOffset) {
        const fact = `${host.id} has committed ${by.highWatermark} and no batch at ${from}`;
        throw new InvariantBroken("committed-agreement", fact);
      }
      const records: MetadataRecord[] = batch.control
        ? []
        : readRecords(batch).map(({ value }) => decodeRecord(value));
      for (const { type, version } of records) this.#coverage.count(`record ${type} v${version}`);
      if (records.some(isHold)) this.#coverage.count("uneven topics: held");
      const { timestampMs } = batch;
      const committed: CommittedEntry = { ...entry, timestampMs, records };
      const previous = this.committedHistory.entryAt(batch.baseOffset - 1);
      if (isNoOp(committed) && isNoOp(previous)) this.#coverage.count("NoOpRecords in a row");
      this.committedHistory.add(committed);
      this.committedHistory.batches.push(batch);
      for (const invariant of this.#onCommitted) invariant.onCommitted?.(committed, by, all);
    }
  }

  /** True when the controller has a new role, epoch or instance. */
  #logRole(view: ReplicaView, before: ReplicaView | undefined): boolean {
    const { id, instance, role, epoch, highWatermark, log } = view;
    this.#trace.mix(highWatermark, log.endOffset, epoch);
    const isSameInstance = before?.instance === instance;
    if (isSameInstance && before.role === role && before.epoch === epoch) return false;
    this.#coverage.count(`role ${isSameInstance ? before.role : "start"} to ${role}`);
    this.#trace.log(
      `controller ${id}`,
      () => `${role} in epoch ${epoch}, log ${log.endOffset}, committed ${highWatermark}`,
    );
    return true;
  }
}

function isHold({ type, data }: MetadataRecord): boolean {
  return type === "config" && data.name === MIN_ISR && isHeld(data.value);
}

function isNoOp(entry: CommittedEntry | null): boolean {
  return entry?.records.length === 1 && entry.records[0]?.type === "noOp";
}

function formatOperation({ input, output }: TopicOperation, offset: number | null): string {
  const result = output === null ? "unknown" : JSON.stringify(output);
  return `${JSON.stringify(input)}: ${result}${offset === null ? "" : ` at ${offset}`}`;
}
