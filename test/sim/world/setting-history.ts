/**
 * The value of each setting at each offset, from the records alone: independent of the code that
 * writes and applies them.
 */

import type { MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import type { CommittedEntry } from "./observation.ts";
import {
  aclKey,
  configKey,
  credentialKey,
  credentialValue,
  featureKey,
  PRESENT,
  quotaKey,
  reassigningKey,
  replicasKey,
  type SettingChange,
  tokenKey,
} from "./setting.ts";

const TOPIC = 2;

interface SettingVersion {
  /** Last offset of the batch: a batch is visible as a whole. */
  readonly offset: number;
  readonly value: string | null;
}

interface Partition {
  replicas: readonly number[];
  adding: readonly number[];
  removing: readonly number[];
}

interface Topic {
  readonly name: string;
  readonly partitions: Map<number, Partition>;
}

type DataOf<N extends MetadataRecord["type"]> = Extract<MetadataRecord, { type: N }>["data"];

export class SettingHistory {
  readonly #versions = new Map<string, SettingVersion[]>();
  /** The key of each ACL, by its id. */
  readonly #acls = new Map<string, string>();
  readonly #topics = new Map<string, Topic>();
  #offset = -1;
  #changed: SettingChange[] = [];

  /** Applies a batch; returns the changed settings. */
  apply({ records, lastOffset }: CommittedEntry): readonly SettingChange[] {
    this.#offset = lastOffset;
    this.#changed = [];
    for (const record of records) this.#apply(record);
    return this.#changed;
  }

  /** The newest value. */
  current(key: string): string | null {
    return this.#versions.get(key)?.at(-1)?.value ?? null;
  }

  /** The value before `offset`. */
  valueBefore(key: string, offset: number): string | null {
    return this.#versions.get(key)?.findLast((versions) => versions.offset < offset)?.value ?? null;
  }

  /** Whether the setting had this value at some time between the offsets `from` and `end`. */
  hadValue({ key, value }: SettingChange, from: number, end: number): boolean {
    // During a reassignment the requested replicas come first, and the ones to be removed last.
    const isIt = key.startsWith("replicas ")
      ? (versions: string | null) => `${versions},`.startsWith(`${value},`)
      : (versions: string | null) => versions === value;
    if (isIt(this.valueBefore(key, from))) return true;
    const versions = this.#versions.get(key) ?? [];
    return versions.some(({ offset, value: then }) => offset >= from && offset < end && isIt(then));
  }

  /** Number of changes between the offsets `from` and `end`. */
  changes(key: string, from: number, end: number): number {
    const versions = this.#versions.get(key) ?? [];
    return versions.filter(({ offset }) => offset >= from && offset < end).length;
  }

  /** All settings that exist. */
  *all(): Iterable<SettingChange> {
    for (const [key, versions] of this.#versions) {
      const value = versions.at(-1)?.value ?? null;
      if (value !== null) yield { key, value };
    }
  }

  #apply({ type, data }: MetadataRecord): void {
    switch (type) {
      case "config":
        this.#set(configKey(data.resourceType, data.resourceName, data.name), data.value);
        return;
      case "clientQuota":
        this.#set(quotaKey(data.entity, data.key), data.remove ? null : String(data.value));
        return;
      case "userScramCredential":
        this.#set(
          credentialKey(data.name, data.mechanism),
          credentialValue(data.iterations, data.salt),
        );
        return;
      case "removeUserScramCredential":
        this.#set(credentialKey(data.name, data.mechanism), null);
        return;
      case "delegationToken":
        this.#set(tokenKey(data.tokenId), String(data.expirationTimestamp));
        return;
      case "removeDelegationToken":
        this.#set(tokenKey(data.tokenId), null);
        return;
      case "accessControlEntry":
        this.#acls.set(data.id, aclKey(data));
        this.#set(aclKey(data), PRESENT);
        return;
      case "removeAccessControlEntry":
        this.#set(this.#acls.get(data.id) ?? `acl of unknown id ${data.id}`, null);
        return;
      case "featureLevel":
        this.#set(featureKey(data.name), data.featureLevel === 0 ? null : `${data.featureLevel}`);
        return;
      default:
        this.#applyToTopic({ type, data } as MetadataRecord);
    }
  }

  #applyToTopic({ type, data }: MetadataRecord): void {
    switch (type) {
      case "topic":
        this.#topics.set(data.topicId, { name: data.name, partitions: new Map() });
        return;
      case "removeTopic":
        this.#removeTopic(data.topicId);
        return;
      case "partition":
        this.#place(data.topicId, data.partitionId, {
          replicas: data.replicas,
          adding: data.addingReplicas,
          removing: data.removingReplicas,
        });
        return;
      case "partitionChange":
        this.#move(data);
    }
  }

  #move(data: DataOf<"partitionChange">): void {
    const { topicId, partitionId, replicas, addingReplicas, removingReplicas } = data;
    const before = this.#topics.get(topicId)?.partitions.get(partitionId);
    if (before === undefined) return;
    this.#place(topicId, partitionId, {
      replicas: replicas ?? before.replicas,
      adding: addingReplicas ?? before.adding,
      removing: removingReplicas ?? before.removing,
    });
  }

  #place(topicId: string, partitionIndex: number, partition: Partition): void {
    const topic = this.#topics.get(topicId);
    if (topic === undefined) return;
    topic.partitions.set(partitionIndex, partition);
    const { replicas, adding, removing } = partition;
    this.#set(replicasKey(topic.name, partitionIndex), replicas.join());
    const isReassigning = adding.length > 0 || removing.length > 0;
    this.#set(reassigningKey(topic.name, partitionIndex), isReassigning ? "true" : null);
  }

  #removeTopic(topicId: string): void {
    const topic = this.#topics.get(topicId);
    if (topic === undefined) return;
    this.#topics.delete(topicId);
    for (const partitionIndex of topic.partitions.keys()) {
      this.#set(replicasKey(topic.name, partitionIndex), null);
      this.#set(reassigningKey(topic.name, partitionIndex), null);
    }
    const configs = configKey(TOPIC, topic.name, "");
    for (const key of this.#versions.keys()) if (key.startsWith(configs)) this.#set(key, null);
  }

  #set(key: string, value: string | null): void {
    if (this.current(key) === value) return;
    const versions = this.#versions.get(key) ?? [];
    // Within a batch only the last value is visible.
    if (versions.at(-1)?.offset === this.#offset) versions.pop();
    versions.push({ offset: this.#offset, value });
    this.#versions.set(key, versions);
    this.#changed.push({ key, value });
  }
}
