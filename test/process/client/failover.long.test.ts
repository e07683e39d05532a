/**
 * The client during a failover: the leader's process is killed while log feeds and changes are in
 * progress.
 */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { LogRecord } from "../../../client/generated/types.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { MAIN } from "../../harness/command.ts";
import { Quorate } from "../../harness/quorate.ts";

let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.start({ properties: { "broker.session.timeout.ms": "600000" } });
  const { brokers } = quorate.client();
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
  const { value, offset } = await brokers.register({ broker_id: 101, listeners });
  const { broker_epoch } = value;
  await brokers.heartbeat(101, { broker_epoch, current_metadata_offset: offset ?? 0 });
});

afterAll(() => quorate.close());

/** Follows the log through the gateway of a controller, up to the record at an offset. */
async function followed(controllerId: number, until: Promise<number>): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  const stop = new AbortController();
  const isEnough = (lastOffset: number) => (records.at(-1)?.offset ?? -1) >= lastOffset;
  let lastOffset = Number.POSITIVE_INFINITY;
  void until.then((offset) => {
    lastOffset = offset;
    if (isEnough(offset)) stop.abort();
  });
  const feed = quorate.client(controllerId).log.feed({ from: 0, signal: stop.signal });
  for await (const record of feed) {
    records.push(record);
    if (isEnough(lastOffset)) break;
  }
  return records;
}

test("log feeds deliver every record once during a failover, also through the killed leader's gateway", async () => {
  const leaderId = await quorate.activeId();
  const otherId = leaderId === 1 ? 2 : 1;
  let finish = (_: number): void => undefined;
  const finished = new Promise<number>((resolve) => {
    finish = resolve;
  });
  const feeds = [leaderId, otherId].map((id) => followed(id, finished));
  const { topics } = quorate.client(otherId);
  const create = (index: number) => topics.create({ topic_name: `t-${index}` });
  for (let index = 0; index < 10; index += 1) await create(index);
  const killed = quorate.controller(leaderId).kill();
  for (let index = 10; index < 20; index += 1) await create(index);
  await killed;
  await quorate.controller(leaderId).restart();
  let lastOffset = 0;
  for (let index = 20; index < 30; index += 1) lastOffset = (await create(index)).offset ?? 0;
  finish(lastOffset);

  const { value } = await quorate.client().log.read({ maxRecords: 10_000 });
  for (const records of await Promise.all(feeds)) {
    expect(records).toEqual(value.data.slice(0, records.length));
    expect(records.at(-1)?.offset).toBeGreaterThanOrEqual(lastOffset);
  }
  const created = value.data.filter((record) => record.type === "TOPIC_RECORD");
  expect(created.map(({ data }) => data.name)).toEqual(
    Array.from({ length: 30 }, (_, index) => `t-${index}`),
  );
});

test("quorate status prints the state of the quorum, or one line when the gateway is unreachable", async () => {
  const run = promisify(execFile);
  const { baseUrl } = quorate.controller(await quorate.activeId());
  const command = [MAIN, "status", "--url"];
  // The status is not 0 while the restarted controller is unhealthy.
  const { stdout } = await vi.waitFor(() => run(process.execPath, [...command, baseUrl]), 60_000);
  expect(stdout).toContain(`Cluster             ${quorate.clusterId}\n`);
  expect(stdout).toMatch(/^101 {5}\w+ {2,}127\.0\.0\.1:9092/m);
  const failed = run(process.execPath, [...command, "http://127.0.0.1:1"]);
  await expect(failed).rejects.toMatchObject({
    code: 69,
    stdout: "",
    stderr: expect.stringMatching(
      /^Cannot reach http:\/\/127\.0\.0\.1:1: .*Use --url for another address, or for several with commas\.\n$/,
    ),
  });
});

test("the client and the command line continue at another address while a controller is down", async () => {
  const leaderId = await quorate.activeId();
  const ids = [leaderId, ...[1, 2, 3].filter((id) => id !== leaderId)];
  const url = ids.map((id) => quorate.controller(id).baseUrl).join();
  const client = new QuorateClient({ url });
  const { offset } = await client.topicConfigs.set("t-0", "retention.ms", "1");
  const feed = client.log.feed({ from: (offset ?? 0) + 1, types: ["REMOVE_TOPIC_RECORD"] });
  await client.topics.delete("t-1");
  const before = await feed.next();
  const used = await client.gateway.url();
  await quorate.controllers.find(({ baseUrl }) => baseUrl === used)?.kill();
  await client.topics.delete("t-2");
  const after = await feed.next();
  await feed.return();
  expect([before, after].map(({ value }) => value?.topic_name)).toEqual(["t-1", "t-2"]);

  const command = [MAIN, "status"];
  const env = { ...process.env, QUORATE_URL: url };
  // 2 is the status of a quorum that works with a controller missing.
  await expect(promisify(execFile)(process.execPath, command, { env })).rejects.toMatchObject({
    code: 2,
    stdout: expect.stringContaining(`Cluster             ${quorate.clusterId}\n`),
  });
});
