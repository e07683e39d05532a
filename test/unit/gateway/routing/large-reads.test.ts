/** Who gets a turn for a large read. */

import { expect, onTestFinished, test, vi } from "vitest";
import { newLimitCounts } from "../../../../src/limits/limit-counts.ts";
import { realTimers } from "../../../../workers/bindings/timers.ts";
import { HttpError } from "../../../../workers/gateway/http/kafka-error.ts";
import { Transfers } from "../../../../workers/gateway/http/transfers.ts";
import { admitted, reservationOf } from "../../../../workers/gateway/routing/bodies.ts";
import { LiveGateway } from "../live-gateway.ts";

const endless = () => new Promise<never>(() => {});

/**
 * Returns a function that starts a read, and resolves to its status. Only tokens that begin with
 * "valid" have the permission of brokers.
 */
function newReader() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const transfers = new Transfers(realTimers, newLimitCounts());
  const transport = {};
  return (
    tokenId: string,
    work = async () => 200,
    isBrokerRead = false,
    changesOffset?: number,
    clusterName?: string,
  ) => {
    const request = { identity: { credentials: { tokenId, secretHash: [] } } };
    const authenticate = async (right: object | null) => {
      if (tokenId.startsWith("invalid")) await endless();
      if (right !== null && !tokenId.startsWith("valid")) throw new HttpError(403, 40301, "");
    };
    const quorumClient = { transport, access: { clusterName }, request, authenticate };
    const context = new Map(Object.entries({ transfers, quorumClient }));
    return admitted(context as never, work, { isBrokerRead, changesOffset })
      .catch(({ status }) => status)
      .finally(() => reservationOf(context as never).release());
  };
}

test("a broker reads while the other clients of its token wait, and are refused before any work", async () => {
  const read = newReader();
  for (let i = 0; i < 100; i++) void read("valid", endless);
  const refusedWork = vi.fn();
  const statuses = [read("valid", refusedWork), read("valid", undefined, true)];
  await vi.advanceTimersByTimeAsync(5000);
  expect(await Promise.all(statuses)).toEqual([429, 200]);
  expect(refusedWork).toHaveBeenCalledTimes(0);
});

test("clients that only ask for the metadata of a broker cannot take the reserve of brokers", async () => {
  const read = newReader();
  for (let i = 0; i < 100; i++) void read(`user-${i % 5}`, endless, true);
  await vi.advanceTimersByTimeAsync(0);
  const status = read("valid", undefined, true);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await status).toBe(200);
});

/** Brokers whose reads take `callMs` each, and who retry a second after a 429. */
function newFleet(callMs: number) {
  const read = newReader();
  const startMs = Date.now();
  const fleet = { offsets: [] as number[], refused: 0, catchUp };
  /** Resolves to the time at which the broker has read the offsets before `endOffset`. */
  async function catchUp(tokenId: string, offset: number, endOffset: number): Promise<number> {
    if (offset === endOffset) return Date.now() - startMs;
    const work = () => {
      fleet.offsets.push(offset);
      return new Promise<number>((resolve) => setTimeout(() => resolve(200), callMs));
    };
    if ((await read(tokenId, work, true, offset)) === 200)
      return catchUp(tokenId, offset + 1, endOffset);
    fleet.refused += 1;
    await new Promise((resolve) => setTimeout(resolve, 1000));
    return catchUp(tokenId, offset, endOffset);
  }
  return fleet;
}

const times = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

test.each([
  ["one token", () => "valid"],
  ["a token each", (broker: number) => `valid-${broker}`],
])("scattered brokers with %s mostly merge, even if some are refused", async (_, tokenOf) => {
  const fleet = newFleet(500);
  for (let broker = 0; broker < 200; broker++) void fleet.catchUp(tokenOf(broker), broker % 10, 20);
  // The 3,100 reads finish in this time only if nine run at once. The reserve alone allows four.
  await vi.advanceTimersByTimeAsync(180_000);
  const { offsets, refused } = fleet;
  expect([offsets.length, refused > 0]).toEqual([3100, true]);
  // The controller's cache holds about four reads, so it computes any other page again.
  let cached: number[] = [];
  const computed = offsets.filter((offset) => {
    const isCached = cached.includes(offset);
    cached = [offset, ...cached.filter((other) => other !== offset)].slice(0, 4);
    return !isCached;
  });
  expect(computed.length).toBeLessThan(offsets.length / 6);
});

test.each([
  { laggards: 30, callMs: 100, tokenId: "valid", maxMs: 2000 },
  // The queue is longer than a read may wait, so the healthy brokers have to retry.
  { laggards: 200, callMs: 500, tokenId: "valid", maxMs: 45_000 },
  { laggards: 200, callMs: 500, tokenId: "valid-other", maxMs: 20_000 },
])(
  "healthy brokers with the token $tokenId get a change while $laggards brokers catch up",
  async ({ laggards, callMs, tokenId, maxMs }) => {
    const { catchUp } = newFleet(callMs);
    void times(laggards, () => catchUp("valid", 0, 60));
    let informed = 0;
    void times(10, () => catchUp(tokenId, 60, 62).then(() => informed++));
    await vi.advanceTimersByTimeAsync(maxMs);
    expect(informed).toBe(10);
  },
);

test("a broker in the middle catches up while others keep reading behind it and ahead of it", async () => {
  const { catchUp } = newFleet(100);
  void times(60, (broker) => catchUp("valid", broker % 2 === 0 ? 0 : 2000, 3000));
  const caughtUp = vi.fn();
  void catchUp("valid", 1000, 1005).then(caughtUp);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(caughtUp).toHaveBeenCalledTimes(1);
});

test.each([
  ["its own cluster", "old", [5, 5, 9000]],
  ["another cluster", "young", [9000, 5, 5]],
])("whether a broker is overtaken by brokers of %s with lower offsets", async (_, name, order) => {
  const read = newReader();
  const briefly = () => new Promise<number>((resolve) => setTimeout(() => resolve(200), 100));
  // Fill the ordinary memory for good. Four reads then fill the brokers' reserve for a moment.
  for (let i = 0; i < 100; i++) void read(`user-${i % 5}`, endless);
  await vi.advanceTimersByTimeAsync(0);
  void times(4, () => read("valid-busy", briefly, true));
  await vi.advanceTimersByTimeAsync(0);
  const offsets: number[] = [];
  const readChanges = (offset: number, clusterName: string) =>
    read(`valid-${offset}`, async () => offsets.push(offset), true, offset, clusterName);
  void readChanges(9000, "old");
  void times(2, () => readChanges(5, name));
  await vi.advanceTimersByTimeAsync(100);
  expect(offsets).toEqual(order);
});

test("a broker reads although the stuck reads of another token fill the reserve and the queue", async () => {
  const read = newReader();
  void times(100, () => read("valid", endless, true, 0));
  await vi.advanceTimersByTimeAsync(0);
  const status = read("valid-other", undefined, true, 1);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await status).toBe(200);
});

test("reads with invalid tokens do not delay the first read of a valid one", async () => {
  const read = newReader();
  for (let i = 0; i < 100; i++) void read(`invalid-${i}`, endless);
  expect(await read("valid")).toBe(200);
});

test("feeds whose events exceed the share of memory each get every record once", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.join(101);
  const open = () => gateway.raw(`${gateway.clusterPath}/log/feed?type=PARTITION_RECORD`);
  const feeds = await Promise.all(Array.from({ length: 40 }, open));
  await gateway.ask("POST", "/topics", { topic_name: "t".repeat(249), partitions_count: 600 });
  const distinctRecords = async ({ body }: Response) => {
    let text = "";
    for await (const piece of body!) {
      text += new TextDecoder().decode(piece);
      const records = text.match(/^data: .*\n/gm) ?? [];
      if (records.length >= 600) return new Set(records).size;
    }
    return null;
  };
  expect(await Promise.all(feeds.map(distinctRecords))).toEqual(Array(40).fill(600));
});
