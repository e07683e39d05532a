/**
 * ISR, leader and epochs of a partition change by Kafka's rules: the leader is in the ISR, the ISR
 * is a subset of the replicas, fenced brokers neither join it nor lead, a replica that may lack
 * records is elected only if unclean election is enabled or requested, every change increments the
 * partition epoch and every new leader the leader epoch (KIP-497, KIP-841, KIP-966). A leader that
 * stays gets a new epoch only when its partition loses a replica, because any other epoch can stop
 * a share group. While the ISR is below the partition's own minimum, the ELR has exactly the
 * replicas that have left it since. Independent of the code that makes these decisions.
 */

import { ELR_FEATURE, isHeld, MIN_ISR } from "../../world/logged-minimums.ts";
import {
  type CommittedEntry,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
  type RegistrationEvent,
  type UncleanElection,
} from "../../world/observation.ts";
import { configKey, featureKey } from "../../world/setting.ts";
import { SuspectBrokers } from "../../world/suspect-brokers.ts";
import { UncleanConsent } from "../../world/unclean-consent.ts";

interface Partition {
  replicas: readonly number[];
  isr: readonly number[];
  elr: readonly number[];
  lastKnownElr: readonly number[];
  /** Replicas of a reassignment in progress. */
  adding: readonly number[];
  removing: readonly number[];
  leader: number;
  /** True from an unclean election until the leader reports its recovery. */
  isRecovering: boolean;
  leaderEpoch: number;
  partitionEpoch: number;
  /**
   * The base offset of the last batch that named its leader. If one heartbeat reports a shutdown
   * and a failed directory, Kafka names the new leader twice, and brokers see one election.
   */
  electedAt?: number | undefined;
}

const NO_CHANGE = -2;
const NONE = -1;
const TOPIC = 2;
const BROKER = 4;
const ELR = featureKey(ELR_FEATURE);

export class PartitionChanges implements Invariant {
  readonly name = "partition-changes";
  readonly #partitions = new Map<string, Partition>();
  /** Registered brokers; active are those that are neither fenced nor in controlled shutdown. */
  readonly #active = new Map<number, { fenced: boolean; leaving: boolean }>();
  readonly #consent = new UncleanConsent();
  readonly #suspects = new SuspectBrokers();

  onRegistrationEvent(brokerId: number, event: RegistrationEvent): void {
    this.#suspects.apply(brokerId, event);
  }

  onUncleanElectionRequested(election: UncleanElection): void {
    this.#consent.onRequested(election);
  }

  onUncleanElectionDone(id: number): void {
    this.#consent.onDone(id);
  }

  onCommitted(entry: CommittedEntry): void {
    const { records, baseOffset } = entry;
    const changed = this.#consent.apply(entry);
    // A batch is visible as a whole, so its changes of brokers apply to all its records.
    for (const { type, data } of records) {
      if (type === "registerBroker") {
        this.#active.set(data.brokerId, {
          fenced: data.fenced,
          leaving: data.inControlledShutdown,
        });
      } else if (type === "unregisterBroker") this.#active.delete(data.brokerId);
      else if (type === "fenceBroker" || type === "unfenceBroker") {
        this.#change(data.id, type === "fenceBroker" ? 1 : -1, 0);
      } else if (type === "brokerRegistrationChange") {
        this.#change(data.brokerId, data.fenced, data.inControlledShutdown);
      }
    }
    for (const { type, data } of records) {
      if (type === "partition") this.#create(data, baseOffset);
      else if (type === "partitionChange") this.#move(data, baseOffset);
      else if (type === "clearElr") this.#clearElr(data.topicName);
      else if (type === "removeTopic") this.#removeAll(data.topicId);
    }
    for (const { key } of changed) this.#checkElrIsCleared(key, baseOffset);
    // Checks all partitions, not only those in the batch: fencing a broker must move its
    // leaderships in the same batch.
    for (const [key, { leader }] of this.#partitions) {
      if (leader === NONE || this.#active.get(leader)?.fenced === false) continue;
      this.#fail(key, baseOffset, `is led by ${leader}, which is fenced`);
    }
  }

  onEnd({ partitions, replicas }: FinalWorld): void {
    if (partitions.length !== this.#partitions.size) {
      throw new InvariantBroken(
        this.name,
        `${this.#partitions.size} partitions were created, ${partitions.length} exist`,
      );
    }
    const at = Math.max(...replicas.map(({ highWatermark }) => highWatermark)) - 1;
    for (const {
      topicId,
      partitionIndex,
      leader,
      leaderEpoch,
      partitionEpoch,
      isr,
    } of partitions) {
      const key = `${topicId}-${partitionIndex}`;
      const known = this.#partitions.get(key);
      if (known === undefined) this.#fail(key, at, "is not in the log");
      const isSame =
        known.leader === leader &&
        known.leaderEpoch === leaderEpoch &&
        known.partitionEpoch === partitionEpoch &&
        String(known.isr) === String(isr);
      if (isSame) continue;
      const is = `leader ${leader} in epoch ${leaderEpoch}, partition epoch ${partitionEpoch}, ISR ${isr}`;
      const should = `${known.leader}, ${known.leaderEpoch}, ${known.partitionEpoch}, ${known.isr}`;
      this.#fail(key, at, `has ${is}; its records say ${should}`);
    }
  }

  #change(brokerId: number, fenced: number, leaving: number): void {
    const broker = this.#active.get(brokerId);
    if (broker === undefined) return;
    if (fenced !== 0) broker.fenced = fenced > 0;
    if (leaving !== 0) broker.leaving = true;
  }

  #create(
    data: Extract<CommittedEntry["records"][number], { type: "partition" }>["data"],
    at: number,
  ): void {
    const { topicId, partitionId, replicas, isr, leader, leaderEpoch, partitionEpoch } = data;
    const key = `${topicId}-${partitionId}`;
    if (leaderEpoch !== 0 || partitionEpoch !== 0) this.#fail(key, at, "does not begin in epoch 0");
    const partition = {
      replicas,
      isr,
      elr: [],
      lastKnownElr: [],
      adding: data.addingReplicas,
      removing: data.removingReplicas,
      leader,
      isRecovering: false,
      leaderEpoch,
      partitionEpoch,
    };
    this.#checkShape(key, at, partition);
    if (leader === NONE) this.#fail(key, at, "is created without a leader");
    for (const id of isr)
      if (!this.#isActive(id))
        this.#fail(key, at, `is created with ${id} in the ISR, which is not active`);
    this.#partitions.set(key, partition);
  }

  #move(
    data: Extract<CommittedEntry["records"][number], { type: "partitionChange" }>["data"],
    at: number,
  ): void {
    const key = `${data.topicId}-${data.partitionId}`;
    const before = this.#partitions.get(key);
    if (before === undefined) return;
    const after: Partition = {
      replicas: data.replicas ?? before.replicas,
      isr: data.isr ?? before.isr,
      elr: data.eligibleLeaderReplicas ?? before.elr,
      lastKnownElr: data.lastKnownElr ?? before.lastKnownElr,
      adding: data.addingReplicas ?? before.adding,
      removing: data.removingReplicas ?? before.removing,
      leader: data.leader === NO_CHANGE ? before.leader : data.leader,
      isRecovering:
        data.leaderRecoveryState < 0 ? before.isRecovering : data.leaderRecoveryState > 0,
      leaderEpoch: before.leaderEpoch + (data.leader === NO_CHANGE ? 0 : 1),
      partitionEpoch: before.partitionEpoch + 1,
      electedAt: data.leader === NO_CHANGE ? before.electedAt : at,
    };
    this.#checkShape(key, at, after);
    this.#checkElr(key, at, before, after);
    const keepsReplicas = before.replicas.every((id) => after.replicas.includes(id));
    if (data.leader === before.leader && keepsReplicas && before.electedAt !== at) {
      const fact = `gets a new leader epoch, but keeps leader ${after.leader} and its replicas`;
      this.#fail(key, at, fact);
    }
    const isUnclean =
      this.#consent.isEnabled(data.topicId, at) ||
      this.#consent.isRequested({ topicId: data.topicId, partitionIndex: data.partitionId });
    const isOver = isReassigning(before) && !isReassigning(after);
    // A cancelled reassignment may leave the ISR empty; then the first replica is elected if
    // unclean election is enabled.
    const isCancelled =
      isOver &&
      (before.adding.some((id) => !after.replicas.includes(id)) ||
        before.removing.some((id) => after.replicas.includes(id)));
    for (const id of after.isr) {
      if (before.isr.includes(id)) continue;
      if (isCancelled && isUnclean && after.isr.length === 1) continue;
      // Either elected without being in the ISR, or a new replica that joined the ISR at the end of
      // a reassignment.
      const isElected =
        after.leader === id &&
        after.isr.length === 1 &&
        (!isOver || isCancelled || before.leader === NONE);
      if (!isElected && before.isr.length === 0 && before.leader === NONE) {
        this.#fail(key, at, `adds ${id} to the ISR without electing it`);
      }
      if (!this.#isActive(id) && !isElected)
        this.#fail(key, at, `adds ${id} to the ISR, which is not active`);
      if (isElected && !isUnclean) this.#checkEligible(key, at, before, id);
    }
    this.#partitions.set(key, after);
  }

  /**
   * The ELR has only former ISR members that have stayed replicas, and is empty while the ISR has
   * the partition's minimum.
   */
  #checkElr(key: string, at: number, before: Partition, after: Partition): void {
    for (const id of after.elr) {
      if (!before.elr.includes(id) && !before.isr.includes(id))
        this.#fail(key, at, `has ${id} in the ELR, which was in neither ISR nor ELR`);
      if (!before.replicas.includes(id) || !after.replicas.includes(id))
        this.#fail(key, at, `has ${id} in the ELR, which is not a replica`);
    }
    // Brokers see the batch as a whole, so a hold that it takes or releases applies already.
    const configured = this.#consent.configOf(topicIdOf(key), MIN_ISR, Number.POSITIVE_INFINITY);
    const minIsr = Math.min(Number(configured ?? "1"), after.replicas.length);
    if (after.isr.length < minIsr) this.#checkElrIsComplete(key, at, before, after);
    else if (after.elr.length > 0) {
      const fact = `has ELR ${after.elr} although ISR ${after.isr} has min.insync.replicas ${minIsr}`;
      this.#fail(key, at, fact);
    }
  }

  /** Only an unclean election, or a broker's unclean restart or unregistration, drops a replica. */
  #checkElrIsComplete(key: string, at: number, before: Partition, after: Partition): void {
    const eligible = [...before.isr, ...before.elr];
    const isUnclean = after.leader !== before.leader && after.isRecovering;
    if (this.#consent.settings.valueBefore(ELR, at) === null || isUnclean) return;
    const kept = [...after.isr, ...after.elr, ...this.#suspects.ids];
    const dropped = eligible.find((id) => after.replicas.includes(id) && !kept.includes(id));
    if (dropped === undefined) return;
    const fact = `lacks ${dropped} in the ELR although ISR ${after.isr} is below the minimum of replicas ${after.replicas}`;
    this.#fail(key, at, fact);
  }

  #clearElr(topicName: string): void {
    for (const [key, partition] of this.#partitions) {
      if (topicName !== "" && this.#nameOf(key) !== topicName) continue;
      if (partition.elr.length + partition.lastKnownElr.length === 0) continue;
      const partitionEpoch = partition.partitionEpoch + 1;
      this.#partitions.set(key, { ...partition, elr: [], lastKnownElr: [], partitionEpoch });
    }
  }

  /** A user's change of min.insync.replicas clears the ELR. A hold leaves it valid. */
  #checkElrIsCleared(changedKey: string, at: number): void {
    if (!changedKey.startsWith("config ") || !changedKey.endsWith(` ${MIN_ISR}`)) return;
    const { settings } = this.#consent;
    if (settings.valueBefore(ELR, at) === null || settings.current(ELR) === null) return;
    const values = [settings.valueBefore(changedKey, at), settings.current(changedKey)];
    if (values.every((value) => value === null || isHeld(value))) return;
    for (const [key, { elr }] of this.#partitions) {
      const concerns = [
        configKey(BROKER, "", MIN_ISR),
        configKey(TOPIC, this.#nameOf(key), MIN_ISR),
      ];
      if (elr.length > 0 && concerns.includes(changedKey))
        this.#fail(key, at, `keeps ELR ${elr} although ${changedKey} changed`);
    }
  }

  #nameOf(key: string): string {
    return this.#consent.nameOf(topicIdOf(key));
  }

  /** A new leader comes from the ISR or the ELR, or is the last known leader. */
  #checkEligible(key: string, at: number, before: Partition, id: number): void {
    const { isr, elr, lastKnownElr } = before;
    if (elr.includes(id) || lastKnownElr.includes(id)) return;
    const others = `ISR ${isr}, ELR ${elr}, last known ELR ${lastKnownElr}`;
    this.#fail(key, at, `elects ${id} from outside of ${others}`);
  }

  #checkShape(key: string, at: number, { replicas, isr, elr, leader }: Partition): void {
    if (new Set(replicas).size !== replicas.length) this.#fail(key, at, "has a replica twice");
    if (new Set(isr).size !== isr.length) this.#fail(key, at, "has a broker in the ISR twice");
    for (const id of isr) {
      if (!replicas.includes(id))
        this.#fail(key, at, `has ${id} in the ISR, which is not a replica`);
    }
    for (const id of elr) if (isr.includes(id)) this.#fail(key, at, `has ${id} in ISR and ELR`);
    if (leader !== NONE && !isr.includes(leader))
      this.#fail(key, at, `has leader ${leader}, which is not in the ISR`);
  }

  #isActive(id: number): boolean {
    const broker = this.#active.get(id);
    return broker !== undefined && !broker.fenced && !broker.leaving;
  }

  #removeAll(topicId: string): void {
    for (const key of this.#partitions.keys())
      if (key.startsWith(`${topicId}-`)) this.#partitions.delete(key);
  }

  #fail(key: string, at: number, fact: string): never {
    throw new InvariantBroken(this.name, `partition ${key} ${fact} at offset ${at}`);
  }
}

function topicIdOf(key: string): string {
  return key.slice(0, key.lastIndexOf("-"));
}

function isReassigning({ adding, removing }: Partition): boolean {
  return adding.length > 0 || removing.length > 0;
}
