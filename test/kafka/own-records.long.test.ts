/** Apache brokers skip the records that only Quorate has and continue with the log. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { runJava } from "../harness/kafka/jvm.ts";
import { fetchRelease, NEWEST_VERSION, TOOL_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk, toolFlags } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";
import { exportLog } from "../support/export-log.ts";
import { readMetadataLog } from "../support/metadata-log.ts";

const OWN_TYPES = [
  "ACCESS_TOKEN_RECORD",
  "FORGET_ANSWERS_RECORD",
  "REMEMBERED_ANSWER_RECORD",
  "REMOVE_ACCESS_TOKEN_RECORD",
];
/**
 * The gateway requests a retention of one minute for stored responses, and expired ones are removed
 * every ten seconds.
 */
const FORGOTTEN_WITHIN_MS = 100_000;

const folder = makeTestFolder("own-records");
const brokers: Broker[] = [];
let quorate: Quorate;
let session: ClientSession;

async function send(method: string, path: string, body?: object): Promise<unknown> {
  const { baseUrl } = await quorate.active();
  const response = await fetch(`${baseUrl}/kafka/v3/clusters/${quorate.clusterId}${path}`, {
    method,
    headers: { "content-type": "application/json" },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${answer}`);
  return answer === "" ? null : JSON.parse(answer);
}

function createTopic(name: string): Promise<unknown> {
  const sizes = { partitions_count: 2, replication_factor: 2 };
  return send("POST", "/topics", { topic_name: name, ...sizes });
}

async function ownTypes(): Promise<string[]> {
  const types = new Set((await readMetadataLog(quorate)).map(({ type }) => type));
  return OWN_TYPES.filter((type) => types.has(type));
}

beforeAll(async () => {
  quorate = await Quorate.startInOneProcess();
  for (const [i, version] of ["4.0.2", NEWEST_VERSION].entries()) {
    brokers.push(
      await createBroker({
        version,
        nodeId: 11 + i,
        controllers: quorate.bootstrapControllers,
        clusterId: quorate.clusterId,
        folder: folder.path,
      }),
    );
  }
  await Promise.all(brokers.map((each) => each.start()));
  await Promise.all(brokers.map((each) => each.waitRunning()));
  session = await ClientSession.start({
    brokers: brokers.map(({ bootstrap }) => bootstrap).join(","),
    controllers: quorate.bootstrapControllers,
  });
});

afterAll(async () => {
  await session?.close();
  await Promise.all(brokers.map((each) => each.kill()));
  await quorate?.close();
  folder.remove();
});

test("the log that brokers of 4.0.2 and the newest release follow contains access tokens, stored responses and their removal", async () => {
  const { token_id: id } = (await send("POST", "/access-tokens", {
    principal: "User:alice",
  })) as { token_id: string };
  await send("DELETE", `/access-tokens/${id}`);
  await createTopic("before");
  await waitUntil("all types of our records are in the log", FORGOTTEN_WITHIN_MS, async () =>
    (await ownTypes()).length === OWN_TYPES.length ? true : undefined,
  );
});

test("after Quorate's own records the brokers learn of topics, lead them and replicate", async () => {
  await createTopic("behind");
  for (const topic of ["before", "behind"]) {
    const produced = await session.produce(topic, { count: 1000, prefix: topic });
    expect(produced).toMatchObject({ acknowledged: [[0, 999]], failures: 0 });
    const { partitions } = await session.describeTopic(topic);
    expect(partitions.map(({ isr }) => [...isr].sort())).toEqual([
      [11, 12],
      [11, 12],
    ]);
  }
  expect(brokers.map(({ isAlive }) => isAlive)).toEqual([true, true]);
});

test("a restarted broker reads all of Quorate's own records from the beginning", async () => {
  for (const each of brokers) {
    await each.stop();
    await each.start();
    await each.waitRunning();
  }
  const { nodes } = await session.cluster();
  expect(nodes).toEqual([11, 12]);
  for (const each of brokers) expect(each.logText()).not.toMatch(/Encountered .*fault/);
});

test("the classes of 4.0.2 and the newest release print Quorate's own records as NoOpRecords", async () => {
  const ours = (await readMetadataLog(quorate)).filter(({ control }) => !control);
  // Second, because the log grows while the restarted broker returns to the ISRs.
  const file = await exportLog(quorate, folder.path);
  // The shutdowns of the brokers have left records with a cause.
  expect(ours.map(({ type }) => type)).toContain("NO_OP_RECORD");
  const expected = ours.map(({ type }) => (OWN_TYPES.includes(type) ? "NO_OP_RECORD" : type));
  const older = await runToolOk("DumpLogSegments", dumpArgs(file), { version: "4.0.2" });
  for (const dump of [older, await dumpOnNewest(file)]) {
    expect(typesIn(dump).slice(0, expected.length)).toEqual(expected);
    expect(dump).not.toMatch(/isvalid: false/);
    expect(dump).toContain('{"type":"NO_OP_RECORD","version":0,"data":{}}');
  }
});

function dumpArgs(file: string): string[] {
  return ["--cluster-metadata-decoder", "--files", file];
}

function typesIn(dump: string): string[] {
  return [...dump.matchAll(/ payload: \{"type":"([A-Z_]+)"/g)].map(([, type]) => type ?? "");
}

/** The newest release comes without tools, so those of an older release run with its classes. */
async function dumpOnNewest(file: string): Promise<string> {
  const tools = await fetchRelease(TOOL_VERSION);
  const release = await fetchRelease(NEWEST_VERSION);
  const tool = readdirSync(tools.libs).find((name) =>
    name.startsWith(`kafka-tools-${TOOL_VERSION}`),
  );
  const command = ["org.apache.kafka.tools.DumpLogSegments", ...dumpArgs(file)];
  const classpath = `${join(tools.libs, tool ?? "")}:${release.classpath}`;
  const flags = await toolFlags(release);
  const { stdout } = await runJava({ classpath, flags, command }, { timeoutMs: 120_000 });
  return stdout;
}
