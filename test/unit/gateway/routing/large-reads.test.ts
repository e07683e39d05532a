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
 * Returns a function that starts a read, and resolves to its status. Only the token "valid" has the
 * permission of brokers.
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
  ) => {
    const request = { identity: { credentials: { tokenId, secretHash: [] } } };
    const authenticate = async (right: object | null) => {
      if (tokenId.startsWith("invalid")) await endless();
      if (right !== null && tokenId !== "valid") throw new HttpError(403, 40301, "");
    };
    const quorumClient = { transport, access: {}, request, authenticate };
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

test("scattered brokers merge and then read each offset together, even if some are refused", async () => {
  const read = newReader();
  const offsets: number[] = [];
  let refused = 0;
  for (let broker = 0; broker < 100; broker++) void catchUp(broker % 10);
  async function catchUp(offset: number): Promise<void> {
    const work = () => {
      offsets.push(offset);
      return new Promise<number>((resolve) => setTimeout(() => resolve(200), 500));
    };
    const isRefused = (await read("valid", work, true, offset)) === 429;
    refused += Number(isRefused);
    if (isRefused) setTimeout(() => catchUp(offset), 1000);
    else if (offset < 19) return catchUp(offset + 1);
  }
  // The 1,550 reads finish in this time only if nine run at once. The reserve alone allows four.
  await vi.advanceTimersByTimeAsync(90_000);
  expect([offsets.length, refused > 0]).toEqual([1550, true]);
  // The first nine reads found free memory. After them, no broker gets far ahead of the last.
  const leads = offsets.map((offset, index) => offset - Math.min(...offsets.slice(index)));
  expect(Math.max(...leads.slice(9))).toBeLessThanOrEqual(2);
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
