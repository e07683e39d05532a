/** What `broker-calls` times, and how it sets up Apache's controllers. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { encodeRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch } from "../../../src/protocol/record-batch.ts";
import { WITHOUT_LINGER } from "../../harness/sample.ts";
import { mediansOf } from "../case/broker-calls.ts";
import { propertiesOf } from "../side/apache-side.ts";
import { Arrivals, type Caller } from "./calls.ts";
import { Fleet } from "./fleet.ts";
import { follow } from "./kafka-calls.ts";

test.each([
  { responseMs: 3, arrivalMs: 7 },
  { responseMs: 7, arrivalMs: 3 },
])(
  "with %j, a topic is timed until the last broker has it, and a registration until its response",
  async ({ responseMs, arrivalMs }) => {
    let nowMs = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
    onTestFinished(() => clock.mockRestore());
    const pass = async (durationMs: number): Promise<void> => {
      for (const endMs = nowMs + durationMs; nowMs < endMs; nowMs++) await nextTurn();
    };
    const waiting: Arrivals[] = [];
    const caller: Caller = {
      register: () => pass(5),
      unregister: () => pass(20),
      async createTopic(name) {
        const response = Promise.withResolvers<void>();
        waiting[0]!.add(name);
        const arrive = () => waiting[1]!.add(name);
        const [first, second] =
          arrivalMs < responseMs ? [arrive, response.resolve] : [response.resolve, arrive];
        void pass(Math.min(responseMs, arrivalMs))
          .then(() => first())
          .then(() => pass(Math.abs(responseMs - arrivalMs)))
          .then(() => second());
        await response.promise;
      },
      deleteTopic: () => pass(20),
      close() {},
    };
    const controllers = {
      connect: async () => caller,
      join: async () => {},
      follow: async (_: number, arrivals: Arrivals) => void waiting.push(arrivals),
    };
    const fleet = new Fleet(controllers);
    await fleet.growTo({ brokers: 3, waiting: 2, partitions: 0 });
    const medians = await mediansOf(controllers, fleet, 3, 0);
    expect(medians).toEqual({ registrationMs: 5, fetchMs: arrivalMs });
  },
);

test("a cluster grows to its size, and a new topic has one replica on each waiting broker", async () => {
  const [joined, following, replicas]: number[][] = [[], [], []];
  const createTopic: Caller["createTopic"] = async (_, all) => void replicas!.push(...all.flat());
  const fleet = new Fleet({
    connect: async () => ({ createTopic, close() {} }) as Caller,
    join: async (id) => void joined!.push(id),
    follow: async (id) => void following!.push(id),
  });
  await fleet.growTo({ brokers: 3, waiting: 1, partitions: 0 });
  expect([fleet.replicas, following]).toEqual([[[101, 102, 103]], [101]]);
  await fleet.growTo({ brokers: 100, waiting: 30, partitions: 2000 });
  expect([joined!.length, following!.length, replicas!.length]).toEqual([100, 30, 6000]);
  expect([...new Set(replicas)]).toEqual(joined);
  expect(fleet.replicas.flat()).toEqual(following);
});

test("a topic from Apache arrives only when the high watermark has passed its batch", async () => {
  const data = { name: "orders", topicId: METADATA_TOPIC_ID };
  const batch = encodeBatch({
    baseOffset: 7,
    leaderEpoch: 1,
    timestampMs: 0,
    control: false,
    records: [{ key: null, value: encodeRecord({ type: "topic", version: 0, data }) }],
  });
  const responses = [
    { records: batch, highWatermark: 6n },
    { records: null, highWatermark: 7n },
    { records: null, highWatermark: 8n },
  ];
  const events: string[] = [];
  const call = async () => {
    await nextTurn();
    const response = responses.shift();
    if (response === undefined) throw new Error("closed");
    events.push(`high watermark ${response.highWatermark}`);
    const partitions = [{ ...response, errorCode: 0, snapshotId: { epoch: -1 } }];
    return { errorCode: 0, responses: [{ partitions }] };
  };
  const arrivals = new Arrivals();
  void arrivals.until("orders").then(() => events.push("arrival"));
  const client = { call: call as KafkaClient["call"] };
  await expect(
    follow(client, { brokerId: 101, leaderEpoch: 1, highWatermark: 6n }, arrivals),
  ).rejects.toThrow("closed");
  expect(events).toEqual(["high watermark 6", "high watermark 7", "high watermark 8", "arrival"]);
});

test("Apache keeps its defaults, and has a linger of 0 only in the column that says so", () => {
  expect(propertiesOf("apache")).toEqual({});
  expect(propertiesOf(WITHOUT_LINGER)).toEqual({ "controller.quorum.append.linger.ms": "0" });
});
