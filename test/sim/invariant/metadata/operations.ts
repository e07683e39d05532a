/**
 * An operation starts moves only while it runs, within its limit, and together with their
 * throttles. No throttle outlasts the moves, and a leaving broker gets no new replica. In the
 * simulator only operations set throttles.
 */

import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { type CommittedEntry, type Invariant, InvariantBroken } from "../../world/observation.ts";

type Operation = Extract<MetadataRecord, { type: "operation" }>["data"];

const TOPIC = 2;

export class Operations implements Invariant {
  readonly name = "operations";
  #operation: Operation | null = null;
  readonly #topicNames = new Map<string, string>();
  /** By topic id, then by partition index. */
  readonly #replicas = new Map<string, (readonly number[])[]>();
  /** By resource and config. */
  readonly #throttles = new Map<string, string>();

  onCommitted({ records }: CommittedEntry): void {
    const before = this.#operation;
    for (const record of records) this.#apply(record);
    if (this.#operation !== null && this.#operation !== before)
      this.#check(before, this.#operation);
  }

  #apply({ type, data }: MetadataRecord): void {
    if (type === "operation") this.#operation = data;
    else if (type === "topic") this.#topicNames.set(data.topicId, data.name);
    else if (type === "partition" || type === "partitionChange") {
      if (data.replicas !== null) this.#assign(data.topicId, data.partitionId, data.replicas);
    } else if (type === "removeTopic") {
      for (const side of ["leader", "follower"])
        this.#throttles.delete(this.#listKey(data.topicId, side));
    } else if (type === "config" && data.name.includes(".throttled.")) {
      const key = `${data.name} of ${data.resourceType === TOPIC ? "topic" : "broker"} ${data.resourceName}`;
      if (data.value === null) this.#throttles.delete(key);
      else this.#throttles.set(key, data.value);
    }
  }

  #assign(topicId: string, index: number, replicas: readonly number[]): void {
    const partitions = this.#replicas.get(topicId) ?? [];
    for (const id of this.#operation?.leavingBrokerIds ?? []) {
      if (replicas.includes(id) && !partitions[index]?.includes(id))
        this.#fail(`the leaving broker ${id} gets a replica`);
    }
    partitions[index] = replicas;
    this.#replicas.set(topicId, partitions);
  }

  #check(before: Operation | null, operation: Operation): void {
    const { moves, endedMs, maxMovesPerBroker, rateBytesPerSecond } = operation;
    const [throttle] = this.#throttles.keys();
    if (throttle !== undefined && (moves.length === 0 || endedMs >= 0))
      this.#fail(`${throttle} remains`);
    const known = new Set(before?.moves.map((move) => JSON.stringify(move)));
    const destinations = moves.map(({ from, to }) => to.filter((id) => !from.includes(id)).join());
    for (const [i, move] of moves.entries()) {
      if (known.has(JSON.stringify(move))) continue;
      const id = destinations[i];
      if (before?.state !== "running") this.#fail(`a move starts in the state ${before?.state}`);
      if (destinations.filter((other) => other === id).length > maxMovesPerBroker)
        this.#fail(`broker ${id} receives more than ${maxMovesPerBroker} copies`);
      const entries = this.#throttles.get(this.#listKey(move.topicId, "follower"))?.split(",");
      const rate = this.#throttles.get(`follower.replication.throttled.rate of broker ${id}`);
      const isListed = entries?.includes(`${move.partitionIndex}:${id}`) === true;
      if ((isListed ? Number(rate) : 0) !== rateBytesPerSecond)
        this.#fail(`the copy to broker ${id} starts without the rate ${rateBytesPerSecond}`);
    }
  }

  #listKey(topicId: string, side: string): string {
    return `${side}.replication.throttled.replicas of topic ${this.#topicNames.get(topicId)}`;
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
