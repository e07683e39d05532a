/** The history of one resource, and the ways to find records and offsets in the log. */

import { beforeAll, expect, test } from "vitest";
import { liveClient } from "../../client/live-client.ts";
import { NO_RETENTION } from "../../controller/storage/snapshot-cluster.ts";
import { type Incident, incident } from "./incident.ts";

let live: Incident;

beforeAll(async () => {
  live = await incident();
});

test("the history of a partition names the cause of each change", async () => {
  const { client, created, fenced } = live;
  const entries = await client.history.ofPartition("orders", 0, { pageSize: 1 }).all();
  expect(entries).toMatchObject([
    {
      offset: fenced,
      changes: [{ change: "CHANGED", before: { leader_id: 101 }, after: { leader_id: 102 } }],
      batch: {
        cause: { reason: "session-expired", broker_id: 101 },
        partition_changes: 3,
        broker_records: [{ data: { brokerId: 101, fenced: 1 } }],
      },
    },
    {
      offset: created,
      changes: [{ change: "ADDED" }],
      batch: {
        cause: { reason: "http-request", principal: "User:admin", request: "CreateTopics" },
      },
    },
  ]);
  expect(entries[0]?.batch?.cause?.since_contact_ms).toBeGreaterThanOrEqual(9000);
  expect(await client.history.ofPartition("orders", 0, { atOffset: created }).all()).toEqual(
    entries.slice(1),
  );
});

test("the history omits changes of other partitions and brokers", async () => {
  const { history } = live.client;
  expect(await history.ofPartition("solo", 1).all()).toHaveLength(1);
  expect(await history.ofPartition("solo", 2).all()).toEqual([]);
  expect(await history.ofBroker(102).all()).toHaveLength(2);
  expect(await history.ofBrokers().all()).toHaveLength(5);
});

test("the history continues past the deletion of a topic or config, in the buffer and in the table", async () => {
  const { gateway, client } = live;
  for (const partitions_count of [1500, 1]) {
    await client.topics.create({ topic_name: "again" });
    await gateway.ask("PUT", "/topics/again/configs/retention.ms", { value: "1" });
    await client.topics.delete("again");
    // The first of these fills the write-behind buffer.
    await client.topics.create({ topic_name: `filler-${partitions_count}`, partitions_count });
    gateway.cluster.run(50);
  }
  const config = { resourceType: "TOPIC", resourceName: "again", name: "retention.ms" } as const;
  for (const listing of [client.history.ofPartition("again", 0), client.history.ofConfig(config)]) {
    const changes = (await listing.all()).flatMap((entry) => entry.changes);
    expect(changes.map(({ change }) => change)).toEqual(["REMOVED", "ADDED", "REMOVED", "ADDED"]);
  }
  const entries = await client.history.ofTopic("again").all();
  expect(entries.map(({ changes }) => changes.length)).toEqual([2, 1, 1, 2, 1, 1]);
  const { value } = await client.log.read({ types: ["REMOVE_TOPIC_RECORD"] });
  expect(value.data.map(({ topic_name }) => topic_name)).toEqual(["again", "again"]);
});

test.each([[{ maxRecords: 97 }], [{ maxRecords: 2, topic: "orders" }]])(
  "reading backwards with %j returns the records in reverse",
  async (options) => {
    const { log } = live.client;
    const backwards = [];
    for (let before = Number.MAX_SAFE_INTEGER; before > 0;) {
      const { value } = await log.read({ ...options, before });
      backwards.push(...value.data);
      before = value.next_offset;
    }
    expect(backwards.reverse()).toEqual(
      (await log.read({ ...options, maxRecords: 2000 })).value.data,
    );
  },
);

test("any offset or time leads to an offset at which the state can be read", async () => {
  const { client, healthy, fenced } = live;
  const find = async (options: object) => (await client.log.batch(options)).value;
  const batch = await find({ offset: fenced - 1 });
  expect(batch).toMatchObject({
    base_offset: healthy + 1,
    last_offset: fenced,
    at_offset: healthy,
  });
  expect((await find({ timestampMs: batch.timestamp_ms })).at_offset).toBe(fenced);
  expect((await find({ timestampMs: batch.timestamp_ms - 1 })).at_offset).toBe(healthy);
  expect((await find({ timestampMs: 0 })).at_offset).toBe(batch.oldest_offset);
  expect((await find({ offset: 2 ** 40 })).at_offset).toBe(batch.newest_offset);
  const { value } = await client.log.timeline({ from: healthy, to: fenced }).first();
  expect(value.data.map(({ last_offset }) => last_offset)).toEqual([healthy, fenced]);
});

test("the refusal of an offset in the first batches offers only one with metadata", async () => {
  const { oldest_offset } = (await live.client.log.batch()).value;
  for (const offset of [0, 3]) {
    const { body } = await live.gateway.get(`/brokers?at_offset=${offset}`);
    expect(body.message).toBe(
      `Offset ${offset} is inside a batch. Nearest allowed: ${oldest_offset}.`,
    );
  }
});

test.each([
  ["/history?resource_type=TOPIC", "resource_name is required"],
  ["/history?resource_type=BROKER&resource_name=x", "Invalid resource_name"],
  ["/history?resource_type=BROKER&partition_id=0", "partition_id requires"],
  ["/log?before=1&offset=0", "before cannot be combined"],
  ["/log/batch?offset=1&timestamp_ms=1", "mutually exclusive"],
  ["/brokers?include_heartbeat_age=true&at_offset=1", "heartbeats are not in the log"],
])("GET %s is refused", async (path, message) => {
  const { status, body } = await live.gateway.get(path);
  expect([status, body.message]).toEqual([400, expect.stringContaining(message)]);
});

test("reads stop at the start of a cleaned log, and the history goes on without batches", async () => {
  const { client, created, healthy, fenced } = await incident(
    (gateway) => liveClient(gateway).client.snapshots.create(),
    NO_RETENTION,
  );
  const start = healthy + 1;
  expect((await client.log.batch({ offset: created })).value.at_offset).toBe(created);
  expect((await client.log.read()).value.data[0]?.offset).toBe(start);
  expect((await client.log.read({ before: fenced })).value).toMatchObject({
    next_offset: start,
    log_start_offset: start,
  });
  await expect(client.log.read({ offset: 0 })).rejects.toThrow(`The log starts at ${start}.`);
  expect((await client.log.timeline().first()).value.data[0]?.base_offset).toBe(start);
  expect(await client.history.ofPartition("orders", 0).all()).toMatchObject([
    { batch: { base_offset: start } },
    { offset: created, batch: null },
  ]);
  expect(await client.history.diff(healthy, fenced).all()).toHaveLength(4);
  await expect(client.history.diff(created, fenced).all()).rejects.toThrow(
    `Allowed: offsets from ${healthy}.`,
  );
});

test("the history ends at the oldest state, and older records keep their topic names", async () => {
  const { gateway, client, created, fenced } = await incident(undefined, {
    ...NO_RETENTION,
    "quorate.history.records": "3",
  });
  gateway.cluster.run(1000);
  const { value } = await client.history.ofPartition("orders", 0).first();
  expect(value.data.map(({ offset }) => offset)).toEqual([fenced]);
  expect(await client.history.diff(value.oldest_offset, fenced).all()).toHaveLength(4);
  await expect(client.history.diff(created, fenced).all()).rejects.toThrow("no longer retained");
  const { data } = (await client.log.read({ before: created, maxRecords: 1 })).value;
  expect(data).toMatchObject([{ type: "PARTITION_RECORD", topic_name: "orders" }]);
});
