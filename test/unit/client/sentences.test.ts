/**
 * The sentences for records, histories and differences, from the log of a cluster in which broker
 * 101 has failed.
 */

import { beforeAll, expect, test } from "vitest";
import type { LogRecord, UntypedLogRecord } from "../../../client/quorate-client.ts";
import { EventCollector } from "../../../client/sentences/events.ts";
import { explainChoice, explainHistory, explainLeader } from "../../../client/sentences/history.ts";
import { configText } from "../../../client/sentences/words.ts";
import { type Incident, incident } from "../gateway/history/incident.ts";

let live: Incident;
let log: readonly UntypedLogRecord[];

beforeAll(async () => {
  live = await incident();
  log = (await live.client.log.read({ maxRecords: 1000 })).value.data;
});

function collected(records: readonly UntypedLogRecord[]): EventCollector {
  const collector = new EventCollector();
  for (const record of records) collector.add(record);
  return collector;
}

async function eventsOf(change: () => Promise<unknown>): Promise<string[]> {
  const offset = (await live.client.log.batch()).value.last_offset + 1;
  await change();
  const { data } = (await live.client.log.read({ offset, maxRecords: 1000 })).value;
  return collected(data)
    .events()
    .map(({ severity, text }) => `${severity}: ${text}`);
}

test("reading the log backwards gives the same events as reading it forwards", () => {
  expect(collected(log.toReversed()).events()).toEqual(collected(log).events());
});

test("a stream holds the batches of a fencing back until the record that fences, and yields one event", () => {
  const fencing = log.filter(
    ({ offset, type }) => offset > live.healthy && type !== "NO_OP_RECORD",
  );
  const stream = new EventCollector();
  const taken = fencing.map((record) => {
    stream.add({ ...record, batch_base_offset: record.offset, batch_last_offset: record.offset });
    return stream.take().map(({ text }) => text);
  });
  expect(taken).toEqual([[], [], [], [collected(fencing).events()[0]?.text]]);
});

test("a change whose batch was cleaned from the log gets no cause", async () => {
  const [entry] = await live.client.history.ofPartition("orders", 1).all();
  expect(explainHistory([{ ...entry!, batch: null }])).toMatchObject([
    { text: "ISR 101, 102 → 102; ELR none → 101", timestampMs: null, reasons: [] },
  ]);
});

test("a smaller ISR without a recorded cause is inferred to be a slow replica", async () => {
  const [entry] = await live.client.history.ofPartition("orders", 1).all();
  const batch = { ...entry!.batch!, cause: undefined, broker_records: [] };
  expect(explainHistory([{ ...entry!, batch }])[0]?.reasons).toEqual([
    { text: "broker 101 fell behind the leader", basis: "inferred" },
  ]);
});

test("ten topics that are created in a row fold into one event", async () => {
  const events = await eventsOf(async () => {
    for (const topic_name of "abcdefghij")
      await live.client.topics.create({ topic_name, partitions_count: 2 });
  });
  expect(events).toEqual([
    "info: 10 topics were created with 20 partitions (a, b, c, d, e, f, g, h, 2 more), by User:admin",
  ]);
});

test("an event says whether its topic was created, configured or deleted", async () => {
  const { client } = live;
  const offset = (await client.log.batch()).value.last_offset + 1;
  const config = { name: "retention.ms", value: "1000" };
  await client.topics.create({ topic_name: "brief", configs: [config] });
  await client.topicConfigs.set("brief", config.name, "2000");
  await client.topics.delete("brief");
  const { data } = (await client.log.read({ offset, maxRecords: 1000 })).value;
  const events = collected(data)
    .events()
    .filter(({ topic }) => topic === "brief");
  expect(events.map(({ topicAction }) => topicAction)).toEqual([
    "created",
    "configured",
    "deleted",
  ]);
});

test("an unclean election is critical, and is named as the cause of the leader", async () => {
  const { client } = live;
  const events = await eventsOf(async () => {
    await client.reassignments.start("solo", 0, [101, 102]);
    await client.elections.elect({ election_type: "UNCLEAN" });
  });
  expect(events).toEqual([
    "info: the reassignment of solo/0 began (adding 102; removing none), by User:admin",
    "critical: solo/0 got leader 102 in an unclean election and may have lost records, by User:admin",
  ]);
  expect(explainLeader(await client.history.ofPartition("solo", 0).all()).text).toBe(
    "Broker 102 became the leader, because an unclean election chose a replica outside the ISR, which can lose records.",
  );
  expect(explainChoice(await client.history.ofPartition("solo", 0).all())).toBe(
    "Broker 102 was chosen as a last resort: no replica in the ISR was available.",
  );
});

test.each([
  ["retention.ms", "2592000000", "2592000000 (30 days)"],
  ["segment.ms", "5400000", "5400000 (1.5 h)"],
  ["max.message.bytes", "1048588", "1048588 (about 1 MiB)"],
  ["retention.ms", "-1", "-1"],
  ["flush.ms", "9223372036854775807", "9223372036854775807"],
  ["flush.messages", "60000", "60000"],
])("%s=%s is shown as %s", (name, value, text) => {
  expect(configText(name, value)).toBe(text);
});

/**
 * A batch of an Apache controller: it has no cause, and can have the records of several decisions.
 */
function apacheBatch(
  ...records: readonly Pick<UntypedLogRecord, "type" | "data">[]
): UntypedLogRecord[] {
  const batch = { batch_base_offset: 0, batch_last_offset: records.length - 1 };
  const common = { ...batch, epoch: 1, timestamp_ms: 0, control: false, version: 0 };
  return records.map((record, offset) => ({ ...common, offset, ...record }));
}

function fencing(brokerId: number) {
  return { type: "BROKER_REGISTRATION_CHANGE_RECORD", data: { brokerId, fenced: 1 } };
}

test("the sentence for a batch of several decisions names each of them", () => {
  const records = apacheBatch(
    fencing(1),
    { type: "TOPIC_RECORD", data: { name: "orders" } },
    { type: "PARTITION_RECORD", data: { partitionId: 0 } },
    fencing(2),
    { type: "REMOVE_ACCESS_CONTROL_ENTRY_RECORD", data: {} },
  );
  expect(collected(records).events()[0]?.text).toBe(
    "broker 1 was fenced; broker 2 was fenced; topic orders was created; an ACL was deleted (details not retained)",
  );
});

test.each([
  [[7, 101], "broker 101 was fenced"],
  [[7], "broker 101 fell behind the leader"],
])(
  "a smaller ISR in a batch that fences the brokers %j is inferred from the involved one",
  async (ids, text) => {
    const [entry] = await live.client.history.ofPartition("orders", 1).all();
    const records = apacheBatch(...ids.map(fencing));
    const broker_records = records as LogRecord[];
    const batch = { ...entry!.batch!, cause: { reason: "not-recorded" }, broker_records };
    expect(explainHistory([{ ...entry!, batch }])[0]?.reasons).toEqual([
      { text, basis: "inferred" },
    ]);
  },
);

test("of two brokers that one batch fences, the former leader explains the loss of the leader", async () => {
  const [entry] = await live.client.history.ofPartition("orders", 1).all();
  const before = { ...entry!.changes[0]!.before!, leader_id: 102, isr: [101, 102] };
  const changes = [
    { ...entry!.changes[0]!, before, after: { ...before, leader_id: -1, isr: [102] } },
  ];
  const records = apacheBatch(fencing(101), fencing(102));
  const batch = { ...entry!.batch!, cause: { reason: "not-recorded" }, broker_records: records };
  expect(explainLeader([{ ...entry!, changes, batch } as never]).text).toBe(
    "The partition has no leader, because broker 102 was fenced.",
  );
});

test.each([
  ["a a", "2 configs changed (k0, k1 of topic a)"],
  [
    "a b a a a a a b b c",
    "10 configs changed (k0, k2, k3, k4, k5, k6 of topic a; k1, k7 of topic b; 2 more)",
  ],
])(
  "a batch with configs of the topics %s names the first keys and their topics",
  (topics, text) => {
    const { cause: _, ...template } = log[0]!;
    const records = topics.split(" ").map((resourceName, offset) => ({
      ...template,
      offset,
      type: "CONFIG_RECORD",
      data: { resourceType: 2, resourceName, name: `k${offset}`, value: "1" },
    }));
    expect(collected(records).events()).toMatchObject([{ text }]);
  },
);
