/** What invariants observe of a run, and how they report a violation. */

import type { MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import type { ReplicaKey } from "../../../src/raft/membership/voter-set.ts";
import type { TopicOperation } from "../linear/topic-model.ts";
import type { BrokerDisks } from "../messages/broker-disks.ts";
import type { Message } from "../messages/replica-log.ts";
import type { LogChange } from "../storage/disk.ts";
import type { AclText, SettingChange } from "./setting.ts";

export class InvariantBroken extends Error {
  override readonly name = "InvariantBroken";
  readonly invariant: string;
  readonly fact: string;

  constructor(invariant: string, fact: string) {
    super(`${invariant}: ${fact}`);
    this.invariant = invariant;
    this.fact = fact;
  }
}

/** The identity of a batch in a log. */
export interface Entry {
  readonly baseOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  readonly epoch: number;
  readonly control: boolean;
  /** The CRC of the batch. */
  readonly checksum: number;
}

/** A batch that a controller reports as committed for the first time. */
export interface CommittedEntry extends Entry {
  /** Time on the leader's clock when it wrote the batch. */
  readonly timestampMs: number;
  /** Empty for control batches. */
  readonly records: readonly MetadataRecord[];
}

/** Read access to the log of a controller. */
export interface LogOfEntries {
  readonly endOffset: number;
  /** The batch that starts at `baseOffset`. */
  entryAt(baseOffset: number): Entry | null;
  /**
   * The batch before the one that starts at `baseOffset`, or the last one if the log ends there.
   */
  entryBefore(baseOffset: number): Entry | null;
}

/** The voters of a batch in a log. The initial voters have the offset -1. */
export interface LoggedVoters {
  readonly offset: number;
  readonly voters: readonly ReplicaKey[];
}

/** A controller right after a transaction. */
export interface ReplicaView {
  readonly id: number;
  readonly directoryId: string;
  /** Number of the instance; grows with each start of the controller. */
  readonly instance: number;
  readonly role: string;
  readonly epoch: number;
  readonly leaderId: number;
  readonly highWatermark: number;
  readonly epochStartOffset: number;
  /** Grows after leaders that were replaced without having achieved anything. */
  readonly fetchTimeoutMs: number;
  readonly storedEpoch: number;
  readonly votedId: number;
  /** The ids of the voters that the controller uses. */
  readonly voters: readonly number[];
  /** Oldest first. */
  readonly voterSets: readonly LoggedVoters[];
  readonly log: LogOfEntries;
  /** End of the part of the log that survives any crash. */
  readonly durableEndOffset: number;
  /** Log changes of this transaction. */
  readonly changes: readonly LogChange[];
  /** The last offset with rows in the state, the epoch of its batch, and the digest of all rows. */
  readonly stateLastOffset: number;
  readonly stateEpoch: number;
  readonly stateDigest: number;
  /**
   * End of the snapshot from which the state was built; 0 for none. Only states of the same origin
   * have equal digests.
   */
  readonly stateOrigin: number;
  readonly logStartOffset: number;
  /** End of the oldest snapshot; null without one. */
  readonly oldestSnapshotOffset: number | null;
  /** The latest time by which a snapshot has expired; 0 for none. */
  readonly snapshotExpiryMs: number;
  /** False while appended records wait to be applied. */
  readonly isApplied: boolean;
  /**
   * The accesses of the log and the state in this event, and the budget of the controller, in units
   * of `WorkBudget`.
   */
  readonly work: number;
  readonly workBudget: number;
  /** Peer calls in flight. */
  readonly openCalls: number;
  /** Virtual time, and the time on the controller's clock. */
  readonly atMs: number;
  readonly clockMs: number;
  /** The time that the controller writes into batches, minus that of its clock. */
  readonly quorumOffsetMs: number;
  /**
   * The latest time that the clock of any controller has shown, without the faults `clock-step`.
   */
  readonly latestRightTimeMs: number;
  /**
   * By voter: time on this controller's clock when it last handled a request of the voter in this
   * instance.
   */
  readonly lastRequestMs: ReadonlyMap<number, number>;
  /**
   * The last voter set has the id of this controller with the directory id of a disk that it has
   * lost.
   */
  readonly hasLostDisk: boolean;
}

/** A controller loses durable writes, by a fault or by its repair, and remains a voter. */
export interface LostWrites {
  readonly id: number;
  /** The log that it had on disk. */
  readonly entries: readonly Entry[];
  /** False for a lost tail and an older copy, which leave no trace. */
  readonly isNoticed: boolean;
}

/** A vote that has left its voter. */
export interface Vote {
  readonly voterId: number;
  readonly epoch: number;
  readonly candidateId: number;
  /** The stored vote at that time; null when there is none. */
  readonly stored: { readonly epoch: number; readonly votedId: number } | null;
}

/** A write of a client that was answered without an error. */
export interface Acknowledgement {
  /** Number of the attempt; stored in a config of the topic that the attempt created. */
  readonly serial: number;
  readonly operation: TopicOperation;
  /** The offset in the response, if it has one. */
  readonly offset: number | null;
}

/** A change of a setting that was answered without an error. */
export interface SettingAcknowledgement extends SettingChange {
  /** Everything below this offset was committed when the request was sent. */
  readonly sinceOffset: number;
}

/** A heartbeat that has arrived at a controller. */
export interface ArrivedHeartbeat {
  readonly brokerId: number;
  readonly brokerEpoch: bigint;
  readonly controllerId: number;
  /** The number of the controller's instance. */
  readonly instance: number;
  /** Time on the controller's clock. */
  readonly clockMs: number;
}

/** A request that needs a permission and changes nothing, and its result. */
export interface Probe {
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly resourceType: number;
  readonly resourceName: string;
  /**
   * All ACLs that apply to the principal. They were acknowledged before the request was sent, and
   * no change was in flight.
   */
  readonly rules: readonly AclText[];
  readonly allowed: boolean;
  /** Whether the controller led when the request was sent, and had committed in its own epoch. */
  readonly byLeader: boolean;
}

/** A request for unclean elections, from when it is sent until its outcome is known. */
export interface UncleanElection {
  readonly id: number;
  readonly partitions:
    | readonly { readonly topic: string; readonly partitionIndex: number }[]
    | null;
}

/** A client sets or deletes the min.insync.replicas of a topic. */
export interface MinimumRequest {
  readonly topic: string;
  /** Null to delete it. */
  readonly value: number | null;
  /** True for an IncrementalAlterConfigs that names no other config of the topic. */
  readonly isAlone: boolean;
}

/** What makes the controller doubt that a broker has its messages, and what ends the doubt. */
export type RegistrationEvent =
  | "power-failure"
  | "unclean-start"
  | "registered"
  | "unregistration-requested"
  | "unregistration-answered";

/** Where the brokers keep their messages. */
export interface MessageStorage {
  /** By broker id. */
  readonly disks: ReadonlyMap<number, BrokerDisks>;
  /** Counts a situation for the coverage of the runs. */
  count(situation: string): void;
}

/** The response to a change with an idempotency key. */
export interface IdempotentResponse {
  readonly key: string;
  /** Identifies the content of the request. */
  readonly fingerprint: Uint8Array;
  /** The decoded body. */
  readonly body: unknown;
  /** The offset in the response. */
  readonly offset: number;
  readonly epoch: number;
  /** Whether the controller marked it as the stored response to an earlier attempt. */
  readonly replayed: boolean;
  /** Whether the body has no error code. */
  readonly isSuccess: boolean;
}

/** The state at the end of a run, after all faults and a time to settle. */
export interface FinalWorld {
  /** The running controllers. */
  readonly replicas: readonly FinalReplica[];
  readonly brokers: readonly FinalBroker[];
  /** From the committed state of the leader. */
  readonly partitions: readonly FinalPartition[];
  readonly operations: readonly TopicOperation[];
  /** All settings in the committed state of the leader, except the replicas of partitions. */
  readonly settings: readonly SettingChange[];
  readonly leader: FinalLeader | null;
  /** Differences between the snapshots of the run and the state at their offsets. */
  readonly wrongSnapshots: readonly string[];
}

export interface FinalLeader {
  readonly clockMs: number;
  /** How long it has led without any requests for changes. */
  readonly undisturbedMs: number;
  /** From its configuration; null when leaders are not balanced. */
  readonly balancesEveryMs: number | null;
  /** Null without delegation tokens, and while no majority has the time of the leader. */
  readonly expiresTokensEveryMs: number | null;
}

export interface FinalReplica {
  readonly id: number;
  readonly role: string;
  readonly epoch: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  /** Digest of all batches. */
  readonly logDigest: number;
  /** Digest of all rows at the high watermark. */
  readonly rowsDigest: number;
  /** The same after replaying its log into empty stores. */
  readonly replayedRowsDigest: number;
  /** Differences between indexes and a full scan. */
  readonly wrongIndexes: readonly string[];
  /** The faults that the controller reports. */
  readonly faults: readonly string[];
  /** The first difference between its database and what it has written; null if there is none. */
  readonly damage: string | null;
}

export interface FinalBroker {
  readonly id: number;
  /** As the cluster reports it; null when it is not registered. */
  readonly fenced: boolean | null;
  /** End of the log that it has read. */
  readonly endOffset: number;
}

export interface FinalPartition {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly replicas: readonly number[];
  /** Replicas that can lead: on registered, unfenced brokers, in an online directory. */
  readonly able: readonly number[];
}

/** New controllers replace all former ones. */
export interface Restore {
  /** End (exclusive) of the records that are kept. */
  readonly sourceEndOffset: number;
  /** Where the new log starts. All partitions continue in that epoch. */
  readonly start: { readonly endOffset: number; readonly epoch: number };
  /** Whether brokers have newer metadata, which the operator discards. */
  readonly discardsMetadata: boolean;
}

/** A rule that every run must keep. Throws InvariantBroken with the facts when it is violated. */
export interface Invariant {
  readonly name: string;
  /** After every transaction, before it is on disk. */
  onReplica?(view: ReplicaView): void;
  /** After the transaction is on disk: from now on its effects are visible to others. */
  onReleased?(view: ReplicaView): void;
  /**
   * Each committed batch once, in offset order. `by` is the controller that first reported it as
   * committed.
   */
  onCommitted?(entry: CommittedEntry, by: ReplicaView, all: readonly ReplicaView[]): void;
  onVote?(vote: Vote): void;
  /** A controller has lost its disk. */
  onDiskLost?(id: number): void;
  onWritesLost?(loss: LostWrites): void;
  /** A broker has requested a controlled shutdown. */
  onControlledShutdown?(brokerId: number): void;
  /** The process of a broker has ended, and the hosts report its closed connections. */
  onBrokerEnded?(brokerId: number, epoch: bigint): void;
  onHeartbeat?(heartbeat: ArrivedHeartbeat): void;
  /** A controller has made all its writes durable, before any output. */
  onDurable?(view: { readonly id: number; readonly epoch: number }): void;
  /** An attempt to create a topic was sent to a controller. */
  onAttempt?(serial: number, partitions: number): void;
  onAcknowledged?(acknowledgement: Acknowledgement, committedEndOffset: number): void;
  /** A batch was sent to a broker, or to a client that reads the log. */
  onServed?(entry: Entry, to: number): void;
  /** A block of producer ids was returned to a broker. */
  onProducerIdsAllocated?(first: bigint, count: number, toBroker: number): void;
  /** A change was requested with validateOnly: it must never be made. */
  onValidateOnly?(change: SettingChange): void;
  onSettingAcknowledged?(answer: SettingAcknowledgement, committedEndOffset: number): void;
  onIdempotentResponse?(answer: IdempotentResponse): void;
  onProbe?(probe: Probe): void;
  onUncleanElectionRequested?(election: UncleanElection): void;
  /** The outcome is known: no more elections follow. */
  onUncleanElectionDone?(id: number): void;
  onMinimumRequested?(request: MinimumRequest): void;
  /** The outcome of the request is known: it has no later effect. */
  onMinimumAnswered?(request: MinimumRequest): void;
  onRegistrationEvent?(brokerId: number, event: RegistrationEvent): void;
  /** After the faults, nothing has kept the leader from its background work up to this time. */
  onQuiet?(atMs: number): void;
  /** After the faults, the operation has neither ended nor changed for a long time. */
  onOperationStuck?(): void;
  /** Once, before the run. */
  onMessageStorage?(storage: MessageStorage): void;
  /** The leader of a partition has acknowledged messages to their producer. */
  onMessagesAcknowledged?(key: string, messages: readonly Message[]): void;
  /** A follower has removed messages that its leader lacks. */
  onMessagesTruncated?(key: string, brokerId: number, messages: readonly Message[]): void;
  /** A broker is about to lose its disks, or to swap them for others. */
  onBrokerDisksLeaving?(brokerId: number): void;
  onEnd?(world: FinalWorld): void;
  /** Restores follow `onEnd`. Only the invariants with this method are still checked then. */
  onRestored?(restore: Restore): void;
}
