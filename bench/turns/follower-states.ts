/** Controllers that follow the active one and lack many of its records. */

import { Cluster } from "../../harness/controller/cluster.ts";
import { LONG_EVENT_MS } from "../../harness/controller/large-cluster.ts";
import type { Stream } from "../../harness/controller/stream.ts";
import { collectGarbage, withCpuTime } from "../../harness/cpu-time.ts";
import { BROKER_FEATURES } from "../../host/local/demo/broker-features.ts";
import { Prng } from "../../src/base/prng.ts";
import { randomUuid } from "../../src/base/uuid.ts";
import type { NodeEvent } from "../../src/controller/node-event.ts";
import { accept, type Scenario, type Shape, type Turns } from "./state.ts";

const BROKERS = [101, 102, 103];
const RECORDS_OF_EACH = 5000;
const DELETED = 60_000;
const UNCOMMITTED_TOPICS = 10_000;
/** Less than a leader without followers waits before it resigns. */
const APPEND_MS = 1000;
const MAX_CATCH_UP_MS = 60_000;
/** For the work that a controller may have left when it has the whole log. */
const AFTERWARDS_MS = 1000;

const CREATED = "a follower lacks the creation of all topics";
const REMOVED = "a follower lacks the deletion of up to 60,000 topics";
const REPLACED = "a replaced leader removes 20,000 records that were not committed";

/** Three controllers. The turns of one of them are measured while it catches up. */
class MeasuredQuorum extends Cluster {
  #measuredId = 0;
  #turns = { events: 0, longestMs: 0, longEvents: 0 };

  override deliver(id: number, ...events: readonly NodeEvent[]): void {
    const { cpuMs } = withCpuTime(() => super.deliver(id, ...events));
    if (id !== this.#measuredId) return;
    this.#turns.events += 1;
    this.#turns.longestMs = Math.max(this.#turns.longestMs, cpuMs);
    if (cpuMs > LONG_EVENT_MS) this.#turns.longEvents += 1;
  }

  measureCatchUp(id: number): Turns {
    // The audit lines name every topic.
    this.logged.length = 0;
    collectGarbage();
    this.#measuredId = id;
    this.#turns = { events: 0, longestMs: 0, longEvents: 0 };
    this.start(id);
    const endMs = this.nowMs + MAX_CATCH_UP_MS;
    do {
      if (this.nowMs > endMs) throw new Error(`controller ${id} does not catch up`);
      this.run(100);
    } while (this.status(id).logEndOffset < this.status(this.leader()).logEndOffset);
    this.run(AFTERWARDS_MS);
    this.#measuredId = 0;
    return this.#turns;
  }

  /** Any controller that does not lead. */
  follower(): number {
    const leader = this.leader();
    return this.ids.find((id) => id !== leader) ?? 0;
  }
}

function register(leader: Stream, clusterId: string, brokerId: number): void {
  const prng = Prng.fromNumber(brokerId);
  const registered = leader.call("brokerRegistration", {
    brokerId,
    clusterId,
    incarnationId: randomUuid(prng),
    listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9000, securityProtocol: 0 }],
    features: BROKER_FEATURES,
    rack: null,
    logDirs: [randomUuid(prng)],
  });
  const { brokerEpoch } = registered;
  const currentMetadataOffset = BigInt(Number.MAX_SAFE_INTEGER);
  accept([
    registered,
    leader.call("brokerHeartbeat", { brokerId, brokerEpoch, currentMetadataOffset }),
  ]);
}

/** CreateTopics requests, as large as controllers accept them. */
function* creations(prefix: string, { topics, partitionsOfEach }: Shape) {
  const together = Math.max(1, Math.floor(RECORDS_OF_EACH / partitionsOfEach));
  for (let first = 0; first < topics; first += together) {
    yield {
      topics: Array.from({ length: Math.min(together, topics - first) }, (_, i) => ({
        name: `${prefix}-${first + i}`,
        numPartitions: partitionsOfEach,
        replicationFactor: 3,
      })),
      timeoutMs: 60_000,
    };
  }
}

export const FOLLOWER_STATES: readonly Scenario[] = [
  {
    states: [CREATED, REMOVED, REPLACED],
    run({ shape }, onMeasured) {
      const quorum = new MeasuredQuorum({
        seed: 1,
        // Brokers send no heartbeats here.
        properties: { "broker.session.timeout.ms": "3600000" },
      });
      quorum.format();
      const late = quorum.follower();
      quorum.kill(late);
      const leaderId = quorum.leader();
      const leader = quorum.connect(leaderId);
      for (const id of BROKERS) register(leader, quorum.document.clusterId, id);
      // Not all requests are kept: each collection in a measured turn would have to mark them.
      const names: { name: string }[] = [];
      for (const request of creations("topic", shape)) {
        accept(leader.call("createTopics", request).topics);
        if (names.length < DELETED) names.push(...request.topics.map(({ name }) => ({ name })));
      }
      onMeasured(CREATED, quorum.measureCatchUp(late));

      quorum.kill(late);
      for (let first = 0; first < Math.min(names.length, DELETED); first += RECORDS_OF_EACH) {
        const topics = names.slice(first, first + RECORDS_OF_EACH);
        accept(leader.call("deleteTopics", { topics, timeoutMs: 60_000 }).responses);
      }
      onMeasured(REMOVED, quorum.measureCatchUp(late));

      const others = quorum.ids.filter((id) => id !== leaderId);
      for (const id of others) quorum.kill(id);
      const endOffset = quorum.status(leaderId).logEndOffset;
      const uncommitted = { topics: UNCOMMITTED_TOPICS, partitionsOfEach: 1 };
      for (const request of creations("lost", uncommitted)) leader.post("createTopics", request);
      quorum.run(APPEND_MS);
      if (quorum.status(leaderId).logEndOffset - endOffset < 2 * UNCOMMITTED_TOPICS) {
        throw new Error("the leader has not appended the records");
      }
      quorum.kill(leaderId);
      for (const id of others) quorum.start(id);
      onMeasured(REPLACED, quorum.measureCatchUp(leaderId));
    },
  },
];
