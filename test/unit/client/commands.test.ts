/** The output and the error messages of `quorate status`, `topic list`, `log` and `token`. */
import { expect, test } from "vitest";
import { createToken, listTokens, revokeToken, rotateToken } from "../../../cli/access/token.ts";
import { logLines } from "../../../cli/inspection/log.ts";
import { readStatus } from "../../../cli/inspection/status.ts";
import { listTopics } from "../../../cli/metadata/topic-commands.ts";
import { explain } from "../../../host/output/explain.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { FakeGateway, failure, json, lost } from "./fake-gateway.ts";
import { liveClient } from "./live-client.ts";

async function explained(call: Promise<unknown>): Promise<string> {
  return call.then(() => "", explain);
}

test("quorate status names the preferred leader only while another voter leads", async () => {
  const properties = { "quorate.preferred.leaders": "3" };
  const { client } = liveClient(LiveGateway.formatted(141, { properties }));
  const preferenceLines = async () =>
    (await readStatus(client)).lines.filter((line) => line.startsWith("Preferred"));
  expect(await preferenceLines()).toEqual([
    "Preferred leader    controller 3, which takes over once it has been healthy for a while",
  ]);
  await client.quorum.transferLeadership(2);
  expect(await preferenceLines()).toEqual([
    "Preferred leader    controller 3, but 2 was chosen, and leads until the next election",
  ]);
  await client.quorum.transferLeadership(3);
  expect(await preferenceLines()).toEqual([]);
  const { value } = await client.quorum.get();
  expect(value).toMatchObject({ preferred_leader_id: 3, is_leader_chosen: false });
});

test("quorate status prints the leader, the voters' lag, the brokers and the offline partitions", async () => {
  const gateway = LiveGateway.formatted(141);
  const { client } = liveClient(gateway);
  expect((await readStatus(client)).lines.at(-1)).toBe("No brokers registered.");
  await gateway.join(7, 1001);
  await gateway.ask("POST", "/topics", { topic_name: "t", replicas_assignments: { 0: [7] } });
  await gateway.ask("POST", "/brokers/7/heartbeats", {
    broker_epoch: (await client.brokers.get(7)).value.broker_epoch,
    current_metadata_offset: 1000,
    want_fence: true,
  });
  const { lines } = await readStatus(client);
  const leader = gateway.cluster.leader();
  expect(lines[0]).toBe(`Cluster             ${gateway.cluster.document.clusterId}`);
  expect(lines[1]).toMatch(new RegExp(`^Leader              controller ${leader}, epoch \\d+$`));
  expect(lines[2]).toMatch(/^Leader since {8}\d{4}-\d\d-\d\dT[\d:.]+Z, started$/);
  expect(lines[3]).toMatch(/^High watermark {6}\d+$/);
  expect(lines[4]).toBe("Brokers             2, 1 fenced");
  expect(lines.slice(5, 8)).toEqual([
    "Topics              1",
    "Partitions          1, 0 under-replicated, 0 reassigning",
    "Offline partitions  1",
  ]);
  expect(lines[9]).toBe("REPLICA  ROLE    LOG END  LAG  CAUGHT UP");
  const voters = lines.slice(10, 13);
  expect(voters.map((line) => line.split(/ +/)[1]).sort()).toEqual(["leader", "voter", "voter"]);
  expect(voters[leader - 1]).toMatch(new RegExp(`^${leader}        leader  \\d+ +0    now$`));
  expect(lines.slice(14)).toEqual([
    expect.stringMatching(/^BROKER {2}STATE {3}ADDRESS {9}RACK {2}EPOCH$/),
    expect.stringMatching(/^7 {7}fenced {2}127\.0\.0\.1:9092 {2}- {5}\d+$/),
    expect.stringMatching(/^1001 {4}active {2}127\.0\.0\.1:9092 {2}- {5}\d+$/),
    "",
    "1 partition is offline. Run `quorate why <topic>/<partition>` to see which broker to start. For a list, run `quorate partition list --state offline`.",
    "Broker 7 is fenced. Run `quorate broker describe <id>` to see why. Check the broker, its network, and its bridge if it has one.",
  ]);
});

test("quorate topic list prints a table in name order", async () => {
  const gateway = LiveGateway.formatted(142);
  await gateway.join(101);
  const { client } = liveClient(gateway);
  expect((await listTopics(client)).lines).toEqual(["No topics, or none that you may describe."]);
  await client.topics.create({ topic_name: "orders", partitions_count: 12 });
  await client.topics.create({ topic_name: "a" });
  const lines = (await listTopics(client)).lines;
  expect(lines[0]).toMatch(/^TOPIC {3}PARTITIONS {2}REPLICAS {2}ID$/);
  expect(lines[1]).toMatch(/^a {7}1 {11}1 {9}\S{22}$/);
  expect(lines[2]).toMatch(/^orders {2}12 {10}1 {9}\S{22}$/);
});

test("quorate log prints up to the high watermark; with --follow it goes on until the caller stops", async () => {
  const gateway = LiveGateway.formatted(143);
  await gateway.join(101);
  const { client } = liveClient(gateway);
  for (const topic_name of ["a", "b"]) await client.topics.create({ topic_name });
  const filter = { types: ["TOPIC_RECORD"] as const, from: 3, records: true };
  const printed: string[] = [];
  for await (const line of logLines(client, { ...filter, follow: false })) printed.push(line);
  expect(printed).toHaveLength(2);
  expect(printed[0]).toMatch(/^\d+ \d{4}-\d\d-\d\dT[\d:.]+Z TOPIC_RECORD \{.*"name":"a".*\}$/);
  const followed: string[] = [];
  for await (const line of logLines(client, { ...filter, follow: true })) {
    if (followed.push(line) === 2) break;
  }
  expect(followed).toEqual(printed);
});

test("quorate token creates, lists, rotates and revokes tokens, and prints only the token to stdout", async () => {
  const gateway = await LiveGateway.secured(144);
  const token = gateway.token ?? "";
  const { client } = liveClient(gateway, { token });
  const made = await createToken(client, {
    principal: "User:alice",
    description: "dash\u202eboard",
  });
  expect(made.lines).toEqual([expect.stringMatching(/^kr_.{12}_.{43}$/)]);
  const id = made.lines[0]?.slice(3, 15) ?? "";
  expect(made.notes?.[0]).toBe(`Created access token ${id} of User:alice, valid until revoked.`);
  const listed = (await listTokens(client)).lines.find((line) => line.startsWith(id));
  expect(listed).toMatch(/User:alice {2}\d{4}-\d\d-\d\dT[\d:]+Z {2}never {4}dash\?board$/);
  const rotated = await rotateToken(client, id, 60);
  expect(rotated.lines[0]?.slice(0, 15)).toBe(`kr_${id}`);
  expect(rotated.lines).not.toEqual(made.lines);
  expect((await revokeToken(client, id)).notes).toEqual([`Revoked access token ${id}.`]);
  expect((await listTokens(client)).lines.filter((line) => line.startsWith(id))).toEqual([]);
});

test("a failed command prints one line with the error, advice and the request id", async () => {
  const secured = await LiveGateway.secured(145);
  secured.token = null;
  const { client } = liveClient(secured);
  expect(await explained(readStatus(client))).toMatch(
    /\. Pass a valid access token with --token-file or QUORATE_TOKEN, and check --cluster\. \(request \S+\)$/,
  );
  const once = { maxTries: 1 };
  const unreachable = new FakeGateway().give(lost).client(once);
  expect(await explained(listTopics(unreachable))).toBe(
    "Cannot reach http://gateway.test: connect ECONNREFUSED. Is a quorum running there? Use --url for another address, or for several with commas.",
  );
  expect(await explained(createToken(unreachable, {}))).toContain(
    "The change may have been applied. Check before retrying.",
  );
  const messageFor = async (status: number, headers: Record<string, string> = {}) =>
    explained(listTopics(new FakeGateway().give(failure(status, 1, headers)).client(once)));
  expect(await messageFor(403)).toBe(
    "error 1. Use an access token with this permission (--token-file or QUORATE_TOKEN). (request request-1)",
  );
  expect(await messageFor(429, { "Retry-After": "7" })).toBe(
    "error 1. Retry in 7 s. (request request-1)",
  );
  expect(await messageFor(503)).toBe(
    "error 1. Check that a majority of the controllers is running, then retry. (request request-1)",
  );
  expect(await messageFor(404)).toBe("error 1. (request request-1)");
  const hostile = json({ error_code: 1, message: "a\n\u001b[2Jb?" }, { status: 400 });
  expect(await explained(listTopics(new FakeGateway().give(hostile).client()))).toBe(
    "a??[2Jb? (request request-1)",
  );
});

test("quorate log escapes the control characters in a record", async () => {
  const gateway = LiveGateway.formatted();
  const entries = [
    {
      entity: [{ entityType: "user", entityName: "a\u009bb" }],
      ops: [{ key: "producer_byte_rate", value: 1 }],
    },
  ];
  gateway.cluster.callAsPeer(gateway.cluster.leader(), "alterClientQuotas", { entries });
  let last = "";
  for await (const line of logLines(liveClient(gateway).client, { follow: false, records: true }))
    last = line;
  expect(last).toContain("a\\u009bb");
});

test("a failed change gets one verdict, which covers all of its attempts", async () => {
  const unavailable = (message: string) => json({ error_code: 50003, message }, { status: 503 });
  const verdictAfter = async (...replies: (() => Response)[]) => {
    const client = new FakeGateway().give(...replies).client({ maxTries: replies.length });
    return String(await explained(client.topics.delete("t"))).split(" Check that a majority")[0];
  };
  const noLeader = "No active controller. Nothing was changed.";
  for (const message of [
    noLeader,
    "The change was applied, but no controller is active to describe the topic.",
    "The outcome is unknown: the registry does not respond. Repeat the request.",
  ])
    expect(await verdictAfter(unavailable(message))).toBe(message);
  expect(await verdictAfter(lost, unavailable(noLeader))).toBe(
    "No active controller. The change may have been applied. Check before retrying.",
  );
});
