/**
 * Many readers of a large cluster start at the same time. All finish, and the quorum and its
 * brokers notice nothing.
 */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, type TestContext, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { SIZE } from "../../../src/limits/limits.ts";
import { untilPreferredLeads } from "../../support/preferred-leader.ts";
import { startBrokers } from "./brokers.ts";
import { HOSTS, type HostedQuorum, ISOLATE_BYTES } from "./hosts.ts";
import type { CacheReport } from "./run-caches.ts";

const TOPIC_PARTITIONS = 3000;
const HEAP_INTERVAL_MS = 5000;
/** The copies of 100 caches exceed the heap of one process. */
const CACHE_PROCESSES = 2;
const TIMEOUT = { timeout: 30 * 60_000 };

/** Starts three brokers, and returns when they know all partitions. */
async function fill({ urls, token }: HostedQuorum, partitions: number): Promise<QuorateClient> {
  const connection = { url: urls[0]!, token };
  const brokers = await startBrokers(connection);
  const admin = new QuorateClient(connection);
  for (let index = 0; index < partitions / TOPIC_PARTITIONS; index++) {
    const topic = { partitions_count: TOPIC_PARTITIONS, replication_factor: 3 };
    const { offset } = await admin.topics.create({ topic_name: `topic-${index}`, ...topic });
    await Promise.all(brokers.map(({ session }) => session.cache.waitFor(offset!)));
  }
  return admin;
}

/**
 * Checks that `load` causes no fencing and no election, and that the heap stays within the limit of
 * Cloudflare.
 */
async function unharmed<T>(
  { annotate }: TestContext,
  { count, heapBytes }: HostedQuorum,
  admin: QuorateClient,
  load: () => Promise<T>,
): Promise<T> {
  const readHarm = async () => ({
    epoch: (await admin.quorum.get()).value.leader_epoch,
    fencings: count("broker-fenced"),
  });
  await untilPreferredLeads(admin);
  const before = await readHarm();
  const startMs = performance.now();
  const result = load();
  const ended = Promise.allSettled([result]);
  let peakBytes = 0;
  do peakBytes = Math.max(peakBytes, await heapBytes());
  while (!(await Promise.race([ended, sleep(HEAP_INTERVAL_MS)])));
  const seconds = Math.round((performance.now() - startMs) / 1000);
  await annotate(`${seconds} s, with a heap of up to ${Math.round(peakBytes / 1e6)} MB`);
  expect(await readHarm()).toEqual(before);
  expect(peakBytes).toBeLessThan(ISOLATE_BYTES);
  return result;
}

async function runCaches({ signal }: TestContext, { urls, token }: HostedQuorum, length: number) {
  const targets = Array.from({ length }, (_, index) => urls[index % urls.length]!);
  const command = ["--no-warnings", join(import.meta.dirname, "run-caches.ts"), ...targets];
  const options = { env: { QUORATE_TOKEN: token }, signal };
  const { stdout } = await promisify(execFile)(process.execPath, command, options);
  return JSON.parse(stdout) as CacheReport;
}

/** Repeats only a request that was refused before any work. */
async function admittedResponse(url: string, token: string): Promise<Response> {
  const headers = { Authorization: `Bearer ${token}`, "Accept-Encoding": "identity" };
  for (;;) {
    const response = await fetch(url, { headers });
    if (response.ok) return response;
    expect(await response.json()).toMatchObject({ error_code: 42902 });
    await sleep(1000 * Number(response.headers.get("Retry-After")));
  }
}

/**
 * The number of partitions before the line that completes an image; null if the response ends
 * without that line.
 */
async function partitionsInLines({ body }: Response): Promise<number | null> {
  const input = Readable.fromWeb(body as never);
  let count = 0;
  for await (const line of createInterface(input)) {
    if (line.includes('"type":"PARTITION"')) count += 1;
    else if (/"type":"(COMMIT|END)"/.test(line)) {
      input.destroy();
      return count;
    }
  }
  return null;
}

async function itemsInList(response: Response): Promise<number> {
  return ((await response.json()) as { data: unknown[] }).data.length;
}

describe.each(HOSTS)("$name", TIMEOUT, ({ start }) => {
  test.for([1, 10])(
    "100 caches read 30,000 partitions from %i gateways",
    async (gatewayCount, context) => {
      const quorum = await start(gatewayCount);
      const admin = await fill(quorum, 30_000);
      const runShare = () => runCaches(context, quorum, 100 / CACHE_PROCESSES);
      const reports = await unharmed(context, quorum, admin, () =>
        Promise.all(Array.from({ length: CACHE_PROCESSES }, runShare)),
      );
      expect(reports.flatMap((one) => one.partitionCounts)).toEqual(Array(100).fill(30_000));
      const alone = await runCaches(context, quorum, 1);
      const sumOf = (field: "receivedBytes" | "failedCount") =>
        reports.reduce((sum, report) => sum + report[field], 0);
      // The gateway may have sent a part that its client no longer waited for.
      const sentBytes = sumOf("receivedBytes") + sumOf("failedCount") * SIZE.watchPartBytes;
      const ratio = sentBytes / (100 * alone.receivedBytes);
      await context.annotate(
        `${ratio.toFixed(3)} times 100 images of ${alone.receivedBytes} bytes`,
      );
      expect(ratio).toBeLessThanOrEqual(1.2);
    },
  );

  test("among 12,000 partitions, 40 event streams, 40 images and 40 lists are complete", async (context) => {
    const quorum = await start();
    const admin = await fill(quorum, 12_000);
    const cluster = `${quorum.urls[0]}/kafka/v3/clusters/${await admin.cluster.id()}`;
    const get = (path: string) => admittedResponse(`${cluster}/${path}`, quorum.token);
    const readEach = () =>
      Promise.all([
        get("watch").then(partitionsInLines),
        get("image").then(partitionsInLines),
        get("topics/topic-0/partitions").then(itemsInList),
      ]);
    const counts = await unharmed(context, quorum, admin, () =>
      Promise.all(Array.from({ length: 40 }, readEach)),
    );
    expect(counts).toEqual(Array(40).fill([12_000, 12_000, TOPIC_PARTITIONS]));
  });
});
