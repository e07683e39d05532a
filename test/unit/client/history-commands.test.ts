/**
 * The output of `quorate log`, `why`, `diff`, `status --at` and `status --watch` after the failure
 * of a broker.
 */

import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import {
  firstOffsetFrom,
  logStartNotes,
  momentOf,
  momentTextOf,
  resolveMoment,
  timeText,
} from "../../../cli/command/moment.ts";
import { diffLines, explainPartition } from "../../../cli/inspection/history.ts";
import { logLines } from "../../../cli/inspection/log.ts";
import { readPastStatus, readStatus } from "../../../cli/inspection/status.ts";
import { statusScreens } from "../../../cli/inspection/status-screens.ts";
import { withCause } from "../../../src/protocol/batch-cause.ts";
import { ownFormat, type VoterSource } from "../../harness/controller/cluster-options.ts";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { type Incident, incident } from "../gateway/history/incident.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

let live: Incident;

beforeAll(async () => {
  live = await incident();
});

/** The first `count` lines, without times. */
async function textOf(
  lines: Iterable<string> | AsyncIterable<string>,
  count = 100,
): Promise<string> {
  const taken: string[] = [];
  for await (const line of lines) if (taken.push(line) === count) break;
  return taken.join("\n").replaceAll(/\d{4}-[\d-]+T[\d:.]+Z/g, "<time>");
}

test("quorate log prints one sentence for each event, also with --follow and as JSON", async () => {
  const range = { from: live.created + 1, follow: false };
  const text = await textOf(logLines(live.client, range));
  expect(text).toMatchInlineSnapshot(`
    "29 <time> topic solo was created with 2 partitions, by User:admin
    34 <time> broker 101 went silent and was fenced: solo/0 lost its leader, broker 102 now leads orders/0, the ISR of orders/1 is now 102"
  `);
  expect(await textOf(logLines(live.client, { ...range, follow: true }), 2)).toBe(text);
  const json = await textOf(logLines(live.client, { ...range, json: true }), 1);
  expect(JSON.parse(json)).toMatchObject({
    kind: "topic",
    topic: "solo",
    lastOffset: live.healthy,
  });
});

test.each([
  [
    "a new epoch for the same leader",
    { leader: 102 },
    "log-dirs-failed",
    "broker 101 lost a log directory: broker 102 now leads orders/1",
  ],
  ["an unknown cause", {}, "fencing-deferred", "the ISR of orders/1 is now 102"],
])("quorate log shows an earlier build's change with %s", async (_, epoch, reason, text) => {
  const { client, healthy } = await incident(async ({ cluster }) => {
    const { metadata, leadership } = cluster.parts(cluster.leader());
    const { topicId } = metadata.view().topicByName("orders")!;
    const data = { topicId, partitionId: 1, isr: [102], ...epoch };
    const change = {
      records: [{ type: "partitionChange", version: 2, data } as const],
      atomic: true,
    };
    leadership.active!.pipeline.append(withCause(change, { reason, brokerId: 101 }));
    cluster.run(100);
  });
  const range = { from: healthy - 1, follow: false };
  expect(await textOf(logLines(client, range), 1)).toBe(`${healthy} <time> ${text}`);
});

test("quorate why names the failed broker as the cause of the new leader", async () => {
  const { client } = live;
  expect(
    await textOf((await explainPartition(client, "orders", 0, { limit: 10 })).lines),
  ).toMatchInlineSnapshot(`
    "orders/0: leader 102; replicas 101, 102; ISR 102; leader epoch 1
    Broker 102 took over from broker 101, because broker 101 went silent and was fenced.
    Broker 102 was chosen as the only replica in the ISR.
    Broker 101 is fenced. Start it, or if it is running, run \`quorate broker describe 101\`.
    Leadership can return to the preferred replica, broker 101, once it is in the ISR again.

    OFFSET  TIME                      CHANGE
    34      <time>  leader 101 → 102; ISR 101, 102 → 102; ELR none → 101
                                        because broker 101 went silent and was fenced (recorded)
                                        because the controller received no heartbeat from it for 10 s (recorded)
    25      <time>  orders/0 was created: leader 101; replicas 101, 102; ISR 101, 102
                                        because User:admin sent CreateTopics over HTTP (recorded)"
  `);
  const limited = (await explainPartition(client, "orders", 1, { limit: 1 })).lines;
  expect([limited[1], limited.at(-1)]).toEqual([
    "Broker 102 has led this partition since it was created.",
    "There are older changes. Use --limit to show more.",
  ]);
});

test("quorate diff prints the changed fields, and takes an offset inside a batch for its end", async () => {
  const { client, healthy, fenced } = live;
  expect(
    await textOf(diffLines(client, { offset: healthy }, { offset: fenced - 1 }, {})),
  ).toMatchInlineSnapshot(`
    "From offset 29 (<time>) to offset 34 (<time>)
    ~ orders/0: leader 101 → 102; ISR 101, 102 → 102; ELR none → 101
    ~ orders/1: ISR 101, 102 → 102; ELR none → 101
    ~ solo/0: leader 101 → none; ISR 101 → none; ELR none → 101
    ~ broker 101: state active → fenced
    5 records: 0 added, 0 removed, 4 changed"
  `);
  expect(
    await textOf(diffLines(client, { timestampMs: 0 }, { offset: fenced }, { type: ["topic"] })),
  ).toMatchInlineSnapshot(`
    "From offset 12 (the oldest state) to offset 34 (<time>)
    + topic orders: partitions 2
    + topic solo: partitions 2
    22 records: 2 added, 0 removed, 0 changed (only TOPIC)"
  `);
  await expect(textOf(diffLines(client, { offset: 9999 }, {}, {}))).rejects.toThrow(
    /^Offset 9999 is outside the history. Allowed: \d+ to \d+.$/,
  );
});

test("the commands say where the history begins if they were asked for more", async () => {
  let startMs = 0;
  const { client, healthy } = await incident(async (gateway) => {
    const { client } = liveClient(gateway);
    startMs = (await client.log.batch()).value.timestamp_ms;
    await client.snapshots.create();
  }, NO_RETENTION);
  const noteAt = (offset: number) =>
    `The history begins at ${timeText(startMs)} (offset ${offset}). Older changes are not retained.`;
  const [older, covered] = [{ timestampMs: startMs - 1 }, { timestampMs: startMs + 1 }];
  expect(
    await Promise.all([undefined, older, covered, {}].map((from) => logStartNotes(client, from))),
  ).toEqual([[noteAt(healthy + 1)], [noteAt(healthy + 1)], [], []]);

  const { oldest_offset: oldest } = (await client.log.batch()).value;
  const stateNote = `The history begins at ${timeText(startMs)} (offset ${healthy}). Older states, back to offset ${oldest}, are kept without their times and records.`;
  const stderr = vi.spyOn(console, "error").mockImplementation(() => undefined);
  onTestFinished(() => stderr.mockRestore());
  for (const from of [older, covered]) await textOf(diffLines(client, from, {}, { json: true }));
  expect(stderr.mock.calls).toEqual([[stateNote]]);

  const why = await explainPartition(client, "orders", 0, { at: older, limit: 10 });
  expect(why.notes).toEqual([stateNote]);
  expect((await readPastStatus(client, older)).notes).toEqual([stateNote]);
});

test("pruned states shorten the history of a diff, even if the log is complete", async () => {
  const { gateway, client } = await incident(undefined, { "quorate.history.records": "3" });
  gateway.cluster.run(120_000);
  const { offset, notes } = await resolveMoment(client, { timestampMs: 0 });
  expect(notes).toEqual([expect.stringContaining(`(offset ${offset}). Older changes are not`)]);
  expect(await logStartNotes(client)).toEqual([]);
});

test("a history that goes back to the cluster's creation needs no note", async () => {
  expect(await logStartNotes(live.client)).toEqual([]);
  expect((await resolveMoment(live.client, { timestampMs: 0 })).notes).toEqual([]);
});

test("quorate status --at shows the cluster before the failure", async () => {
  const lines = (await readPastStatus(live.client, { offset: live.healthy })).lines;
  expect(await textOf(lines.slice(4))).toMatchInlineSnapshot(`
    "Voters              1, 2, 3; their lag is not recorded
    Brokers             2, 0 fenced
    Topics              2
    Partitions          4, 0 under-replicated, 0 reassigning
    Offline partitions  0

    BROKER  STATE   ADDRESS         RACK  EPOCH
    101     active  127.0.0.1:9092  -     14
    102     active  127.0.0.1:9092  -     18"
  `);
});

test("quorate status --watch shows the latest event, and goes on when the majority is lost", async () => {
  const { gateway, client } = await incident();
  const screens = statusScreens(client, 0);
  expect((await screens.next()).value?.lines.at(-1)).toContain(
    "broker 101 went silent and was fenced",
  );
  gateway.kill(1);
  gateway.kill(2);
  gateway.cluster.run(10_000);
  expect((await screens.next()).value?.lines[0]).toBe(
    "No active controller. Responding: 1 of 3 controllers. An election needs 2.",
  );
});

test("quorate status names controller.quorum.voters if a static quorum restarts without it", async () => {
  let source: VoterSource = "static";
  const gateway = new LiveGateway(11, { ownFormat: (all, id) => ownFormat(all, id, source) });
  const { cluster } = gateway;
  cluster.leader();
  cluster.run(1000);
  source = "leader";
  for (const id of cluster.ids) cluster.start(id);
  expect((await readStatus(liveClient(gateway).client)).lines[0]).toBe(
    "No active controller. This controller knows no voters, and has found no leader at controller.quorum.bootstrap.servers. If the quorum is static, set controller.quorum.voters on every controller, and restart them.",
  );
});

test("a moment is an offset, a time, an age or now", async () => {
  const read = (text: string) => momentOf(live.client, momentTextOf(text));
  expect(await Promise.all(["42", "1970-01-01T00:01Z", "now"].map(read))).toEqual([
    { offset: 42 },
    { timestampMs: 60_000 },
    {},
  ]);
  const beforeMs = Date.now();
  const nowMs = ((await read("2h")).timestampMs ?? 0) + 7_200_000;
  expect(beforeMs <= nowMs && nowMs <= Date.now()).toBe(true);
  for (const text of ["", "-1", "5w"]) expect(() => read(text)).toThrow("Expected an offset");
  expect(() => read("2026-02-31")).toThrow("2026-02-31 00:00:00 does not exist in local time.");
  await expect(read("2999-01-01T00:00Z")).rejects.toThrow("is in the future");
});

test("quorate log --from takes a time, and begins with the first record at or after it", async () => {
  const { client } = live;
  const { data } = (await client.log.read({ maxRecords: 1000 })).value;
  const timestampMs = data.find(({ offset }) => offset > live.healthy)?.timestamp_ms ?? 0;
  const moments = [{ timestampMs }, { timestampMs: 0 }, { offset: 7 }, {}];
  expect(await Promise.all(moments.map((moment) => firstOffsetFrom(client, moment)))).toEqual([
    data.find((record) => record.timestamp_ms >= timestampMs)?.offset,
    0,
    7,
    (await client.log.batch()).value.last_offset + 1,
  ]);
});

test("quorate log --json names the topic and the principal of each change of a topic", async () => {
  const { client } = await incident();
  const from = await firstOffsetFrom(client, {});
  await client.topics.create({ topic_name: "t" });
  await client.topics.addPartitions("t", { partitions_count: 3 });
  const data = ["retention.ms", "segment.ms"].map((name) => ({ name, value: "60000" }));
  await client.topicConfigs.alter("t", { data });
  await client.topics.delete("t");
  const lines = await textOf(logLines(client, { from, follow: false, topic: "t", json: true }));
  expect(lines.split("\n").map((line) => JSON.parse(line))).toMatchObject(
    Array.from({ length: 4 }, () => ({ topic: "t", principal: "User:admin" })),
  );
});
