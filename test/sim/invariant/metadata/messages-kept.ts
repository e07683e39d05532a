/**
 * An acknowledged message stays while a disk has it: every new leader has it, no follower truncates
 * it, and no reassignment removes its last copy. An operator or the config of the topic can accept
 * its loss, and so can a min.insync.replicas that is too low for the power failures that occur.
 * `loss-exceptions.ts` lists the other losses.
 *
 * The check compares the contents of the simulated disks. It does not say which replica should
 * lead.
 */

import { type BrokerDisks, UNKNOWN_DIRS } from "../../messages/broker-disks.ts";
import { FailureTolerance } from "../../messages/failure-tolerance.ts";
import type { LossException } from "../../messages/loss-exceptions.ts";
import type { Message } from "../../messages/replica-log.ts";
import {
  directoryOf,
  type LoggedChange,
  type LoggedPartition,
  LoggedPartitions,
} from "../../world/logged-partitions.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type MessageStorage,
  type RegistrationEvent,
  type Restore,
  type UncleanElection,
} from "../../world/observation.ts";
import { UncleanConsent } from "../../world/unclean-consent.ts";

/** A replica has taken over a partition in a way that may lose the messages it lacks. */
interface AllowedLoss {
  readonly reason: LossException | "accepted" | "too-many-failures";
  /**
   * A replaced leader can still acknowledge messages, so the loss includes all of this epoch and
   * the earlier ones.
   */
  readonly lastLeaderEpoch: number;
  readonly kept: ReadonlySet<Message>;
}

export class MessagesKept implements Invariant {
  readonly name = "messages-kept";
  #entries: CommittedEntry[] = [];
  #log = new LoggedPartitions();
  #consent = new UncleanConsent();
  readonly #tolerance = new FailureTolerance();
  readonly #acknowledged = new Map<string, Set<Message>>();
  readonly #allowed = new Map<string, AllowedLoss[]>();
  /** The replicas, as "key broker", that have lost data in a way that the metadata cannot show. */
  readonly #unreported = new Set<string>();
  /**
   * The replicas that a reassignment has removed, until they join the ISR again. A stopped broker
   * still has them, but their messages are given up.
   */
  readonly #removed = new Set<string>();
  #storage: MessageStorage = { disks: new Map(), count: () => {} };

  onMessageStorage(storage: MessageStorage): void {
    this.#storage = storage;
  }

  onUncleanElectionRequested(election: UncleanElection): void {
    this.#consent.onRequested(election);
  }

  onUncleanElectionDone(id: number): void {
    this.#consent.onDone(id);
  }

  onRegistrationEvent(brokerId: number, event: RegistrationEvent): void {
    this.#tolerance.onRegistrationEvent(brokerId, event);
  }

  onMessagesAcknowledged(key: string, messages: readonly Message[]): void {
    const known = this.#acknowledged.get(key) ?? new Set();
    for (const message of messages) known.add(message);
    this.#acknowledged.set(key, known);
  }

  onBrokerDisksLeaving(brokerId: number): void {
    for (const [key, { directory }] of this.#disksOf(brokerId).logs) {
      const partition = this.#log.partitions.get(key);
      if (partition === undefined || directoryOf(partition, brokerId) === directory) continue;
      this.#unreported.add(`${key} ${brokerId}`);
    }
  }

  onCommitted(entry: CommittedEntry): void {
    this.#entries.push(entry);
    this.#consent.apply(entry);
    for (const record of entry.records) {
      const change = this.#log.apply(record);
      if (change !== null) this.#checkChange(change, entry.baseOffset);
      this.#tolerance.apply(record);
    }
  }

  onMessagesTruncated(key: string, brokerId: number, messages: readonly Message[]): void {
    if (!this.#log.partitions.has(key)) return;
    for (const message of messages)
      this.#checkLoss(key, message, `broker ${brokerId} truncates it`);
  }

  /**
   * A recovery keeps every message. An operator who discards newer metadata keeps those that all
   * restored replicas have.
   */
  onRestored({ sourceEndOffset, start, discardsMetadata }: Restore): void {
    this.#entries = this.#entries.filter(({ baseOffset }) => baseOffset < sourceEndOffset);
    this.#log = new LoggedPartitions();
    this.#consent = new UncleanConsent();
    this.#removed.clear();
    for (const entry of this.#entries) {
      this.#consent.apply(entry);
      for (const record of entry.records) this.#log.apply(record);
    }
    for (const [key, partition] of this.#log.partitions) {
      this.#log.partitions.set(key, { ...partition, leaderEpoch: start.epoch });
      if (!discardsMetadata) continue;
      // A disk that was taken out can return, and only the discarded metadata shows that it is old.
      const [first = [], ...others] = partition.replicas.flatMap((id) => [
        this.#messagesOf(id, key),
        ...this.#disksOf(id)
          .copiesOf(key)
          .map(({ messages }) => messages),
      ]);
      const shared = first.filter((message) => others.every((log) => log.includes(message)));
      this.#allow(key, "accepted", start.epoch - 1, shared);
    }
  }

  #checkChange(change: LoggedChange, offset: number): void {
    const { key, before, after } = change;
    this.#noteJoins(change);
    const removed = before.replicas.filter((id) => !after.replicas.includes(id));
    for (const id of after.isr) this.#removed.delete(`${key} ${id}`);
    if (removed.length === 0 && !this.#hasNewLeaderLog(change)) return;
    const reason = this.#reasonForLoss(change, removed, offset);
    if (reason !== null) this.#allowChange(change, reason);
    this.#checkRemoval(change, removed);
    this.#checkLeader(change);
    for (const id of removed) this.#removed.add(`${key} ${id}`);
  }

  /** True for an election, and for a leader that reports a new disk and stays. */
  #hasNewLeaderLog({ before, after }: LoggedChange): boolean {
    const { leader } = after;
    if (leader < 0 || leader !== before.leader) return leader >= 0;
    const isReported = directoryOf(after, leader) !== directoryOf(before, leader);
    return isReported && this.#hasLostAssignedDisk(before, leader);
  }

  /**
   * Consumers cannot read what the leader lacks. A leader without its assigned disk does not serve
   * the partition yet. Nor does one whose session has outlived a power failure: it must register
   * first, and that causes another election.
   */
  #checkLeader({ key, after }: LoggedChange): void {
    const { leader } = after;
    if (leader < 0 || this.#hasLostAssignedDisk(after, leader)) return;
    if (this.#tolerance.isPowerless(leader)) return;
    const ofLeader = new Set(this.#messagesOf(leader, key));
    const acknowledged = this.#acknowledged.get(key) ?? new Set();
    for (const message of acknowledged) {
      if (ofLeader.has(message)) continue;
      const holder = this.#holderOf(key, message);
      if (holder === undefined) acknowledged.delete(message);
      else this.#checkLoss(key, message, `broker ${holder} has it, and leader ${leader} does not`);
    }
  }

  /** A broker deletes a replica that is removed, so a remaining one must have its messages. */
  #checkRemoval({ key, after }: LoggedChange, removed: readonly number[]): void {
    for (const removedId of removed) {
      const remaining = new Set(after.replicas.flatMap((id) => this.#messagesOf(id, key)));
      for (const message of this.#messagesOf(removedId, key))
        if (!remaining.has(message))
          this.#checkLoss(key, message, `its last replica ${removedId} is removed`);
    }
  }

  /** Why this change may lose messages; null if it must keep all. */
  #reasonForLoss(
    { key, before, after }: LoggedChange,
    removed: readonly number[],
    offset: number,
  ): AllowedLoss["reason"] | null {
    if (this.#consent.isEnabled(after.topicId, offset)) return "accepted";
    if (before.leader < 0 && this.#consent.isRequested(after)) return "accepted";
    if (this.#tolerance.mayLose(key, after, after.leader)) return "too-many-failures";
    // Each exception is about a replica that the controller takes for complete.
    if (after.isr.length === 0) return null;
    const heirs = after.leader >= 0 ? [after.leader] : after.isr;
    if (heirs.some((id) => this.#unreported.has(`${key} ${id}`))) return "unreported-directory";
    const isCancelled = removed.some((id) => before.adding.includes(id));
    const isHeirDoubted = heirs.every((id) => after.doubted.includes(id));
    if (isCancelled && isHeirDoubted) return "cancelled-copy";
    const isLossHidden = (id: number) =>
      this.#hasLostAssignedDisk(after, id) || this.#unreported.has(`${key} ${id}`);
    if (removed.length > 0 && after.isr.every(isLossHidden)) return "removal-before-report";
    if (!isHeirDoubted) return null;
    const undoubted = before.replicas.filter((id) => !before.doubted.includes(id));
    if (undoubted.length === 0) return "all-disks-changed";
    return undoubted.some((id) => this.#log.registeredIds.has(id)) ? null : "unregistered-survivor";
  }

  /** A replica that joins the ISR with all messages has made up for its unreported loss. */
  #noteJoins({ key, before, after }: LoggedChange): void {
    for (const id of after.isr) {
      if (before.leader < 0 || before.isr.includes(id)) continue;
      // The leader has asked for this before the broker lost the replica.
      if (!this.#disksOf(id).logs.has(key)) continue;
      const own = new Set(this.#messagesOf(id, key));
      const isLacking = (message: Message) =>
        !own.has(message) && this.#allowanceOf(key, message) === undefined;
      const isComplete = ![...(this.#acknowledged.get(key) ?? [])].some(isLacking);
      if (isComplete) this.#unreported.delete(`${key} ${id}`);
    }
  }

  #hasLostAssignedDisk(partition: LoggedPartition, brokerId: number): boolean {
    const assigned = directoryOf(partition, brokerId);
    return (
      !UNKNOWN_DIRS.includes(assigned) && !this.#disksOf(brokerId).directories.includes(assigned)
    );
  }

  #allowChange({ key, before, after }: LoggedChange, reason: AllowedLoss["reason"]): void {
    const heir = after.leader >= 0 ? after.leader : (after.isr[0] ?? after.leader);
    // Without a new epoch, the leader has changed its disk within the current one.
    const isNewEpoch = after.leaderEpoch > before.leaderEpoch;
    // A broker that has lost power still shows its unflushed messages until it registers.
    const log = this.#storage.disks.get(heir)?.logs.get(key);
    const keptCount = this.#tolerance.isPowerless(heir) ? log?.flushedOffset : undefined;
    const kept = this.#messagesOf(heir, key).slice(0, keptCount);
    this.#allow(key, reason, after.leaderEpoch - Number(isNewEpoch), kept);
  }

  #allow(
    key: string,
    reason: AllowedLoss["reason"],
    lastLeaderEpoch: number,
    kept: readonly Message[],
  ): void {
    const allowed = this.#allowed.get(key) ?? [];
    allowed.push({ reason, lastLeaderEpoch, kept: new Set(kept) });
    this.#allowed.set(key, allowed);
  }

  #allowanceOf(key: string, message: Message): AllowedLoss | undefined {
    return this.#allowed
      .get(key)
      ?.find(
        ({ lastLeaderEpoch, kept }) => message.leaderEpoch <= lastLeaderEpoch && !kept.has(message),
      );
  }

  #checkLoss(key: string, message: Message, fact: string): void {
    if (this.#acknowledged.get(key)?.has(message) !== true) return;
    const reason = this.#allowanceOf(key, message)?.reason;
    if (reason === undefined) {
      const subject = `message ${message.offset} of partition ${key} was acknowledged in leader epoch ${message.leaderEpoch}`;
      throw new InvariantBroken(this.name, `${subject}, but ${fact}`);
    }
    this.#storage.count(`messages lost: ${reason}`);
  }

  #holderOf(key: string, message: Message): number | undefined {
    for (const [brokerId, disks] of this.#storage.disks) {
      if (this.#removed.has(`${key} ${brokerId}`)) continue;
      if (disks.copiesOf(key).some(({ messages }) => messages.includes(message))) return brokerId;
    }
    return undefined;
  }

  #messagesOf(brokerId: number, key: string): readonly Message[] {
    return this.#storage.disks.get(brokerId)?.logs.get(key)?.messages ?? [];
  }

  #disksOf(brokerId: number): BrokerDisks {
    return this.#storage.disks.get(brokerId)!;
  }
}
