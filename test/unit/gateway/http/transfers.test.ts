/** The limits on the memory of request bodies and responses. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MEMORY, SIZE } from "../../../../src/limits/limits.ts";
import { realTimers } from "../../../../workers/bindings/timers.ts";
import { type NextChunk, Transfers } from "../../../../workers/gateway/http/transfers.ts";
import { GatewayMetrics } from "../../../../workers/gateway/metrics/gateway-metrics.ts";
import { LeaderClient } from "../../../../workers/gateway/quorum/leader-client.ts";
import { LiveGateway } from "../live-gateway.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function newTransfers() {
  const { exceededLimits } = new GatewayMetrics();
  return { transfers: new Transfers(realTimers, exceededLimits), exceededLimits };
}

function send(nextChunk: NextChunk) {
  const { transfers, exceededLimits } = newTransfers();
  const disconnect = vi.fn();
  return {
    body: transfers.send(nextChunk, disconnect, transfers.newReservation("a")),
    disconnect,
    exceededLimits,
  };
}

/**
 * Sends the largest body except for its end. `finish` resolves to its size, or the status of the
 * error.
 */
function upload(transfers: Transfers, owner: string, authenticate = async () => {}) {
  const { readable: body, writable } = new TransformStream();
  const writer = writable.getWriter();
  void writer.write(new Uint8Array(SIZE.httpBodyBytes));
  const request = new Request("http://a/", { method: "POST", body, duplex: "half" } as RequestInit);
  const outcome = transfers
    .receive(request, { owner, authenticate }, async ({ length }) => length)
    .catch(({ status }) => status);
  return {
    finish() {
      void writer.close();
      return outcome;
    },
  };
}

const UPLOADS_AT_ONCE = MEMORY.httpRequestBytes / SIZE.httpBodyBytes;

test("a client is disconnected when it has read nothing for more than 30 s", async () => {
  const { body, disconnect, exceededLimits } = send(() => new Uint8Array(1));
  const reader = body.getReader();
  for (let i = 0; i < 3; i++) {
    await reader.read();
    await vi.advanceTimersByTimeAsync(30_000);
  }
  expect(disconnect).toHaveBeenCalledTimes(0);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(disconnect).toHaveBeenCalledTimes(1);
  expect(exceededLimits["unsent-bytes"]).toBe(1);
});

test("a client that waits for the next event stays connected", async () => {
  const { body, disconnect } = send(() => new Promise(() => {}));
  void body.getReader().read();
  await vi.advanceTimersByTimeAsync(100_000);
  expect(disconnect).toHaveBeenCalledTimes(0);
});

test("uploads of one client beyond the share of memory wait for their turn, and all complete", async () => {
  const { transfers } = newTransfers();
  const uploads = Array.from({ length: 5 * UPLOADS_AT_ONCE }, () => upload(transfers, "a"));
  await vi.advanceTimersByTimeAsync(1000);
  expect(await Promise.all(uploads.map(({ finish }) => finish()))).toEqual(
    uploads.map(() => SIZE.httpBodyBytes),
  );
});

test("stalled uploads lose their memory to another client, which overtakes the waiting ones", async () => {
  const { transfers } = newTransfers();
  const stalled = Array.from({ length: 5 * UPLOADS_AT_ONCE }, () => upload(transfers, "a"));
  const other = upload(transfers, "b").finish();
  await vi.advanceTimersByTimeAsync(2000);
  expect([await other, await stalled[0]?.finish()]).toEqual([SIZE.httpBodyBytes, 429]);
});

test("stalled uploads with invalid tokens occupy no memory", async () => {
  const { transfers } = newTransfers();
  const refuse = () => Promise.reject({ status: 401 });
  const stalled = Array.from({ length: UPLOADS_AT_ONCE }, () => upload(transfers, "a", refuse));
  expect(await upload(transfers, "a").finish()).toBe(SIZE.httpBodyBytes);
  expect(await stalled[0]?.finish()).toBe(401);
});

/** Begins an endless response, each part of which fills the share of its owner. */
async function download(transfers: Transfers, owner: string) {
  const part = new Uint8Array(MEMORY.httpResponseBytes / 4);
  const reader = transfers.send(() => part, vi.fn(), transfers.newReservation(owner)).getReader();
  await reader.read();
  return reader;
}

test("a response keeps its memory while its client reads slowly, and loses it 10 s after the last read", async () => {
  const { transfers } = newTransfers();
  const reader = await download(transfers, "a");
  for (let i = 0; i < 5; i++) {
    await reader.read();
    await vi.advanceTimersByTimeAsync(9000);
    expect(transfers.newReservation("a").tryHold(1)).toBe(false);
  }
  await vi.advanceTimersByTimeAsync(1000);
  expect(transfers.newReservation("a").tryHold(1)).toBe(true);
  await expect(reader.read()).rejects.toMatchObject({ status: 429 });
});

test("the slow responses of one owner leave memory for others", async () => {
  const { transfers } = newTransfers();
  await download(transfers, "a");
  const turns = ["a", "b"].map((owner) => transfers.newReservation(owner).awaitTurn(owner, 1));
  await vi.advanceTimersByTimeAsync(5000);
  expect(await Promise.all(turns)).toEqual([false, true]);
});

test("requests that the platform has dropped delay the next one by one lease", async () => {
  const { transfers } = newTransfers();
  const turn = () => transfers.newReservation("a").awaitTurn("a", MEMORY.httpResponseBytes);
  await Promise.race(Array.from({ length: 100 }, turn));
  const nowMs = Date.now();
  vi.clearAllTimers();
  vi.setSystemTime(nowMs);
  const next = turn();
  await vi.advanceTimersByTimeAsync(2000);
  expect(await next).toBe(true);
});

test("parts that cannot wait and find no free memory displace only each other", async () => {
  const { transfers, exceededLimits } = newTransfers();
  const readers = await Promise.all([1, 2, 3].map(() => download(transfers, "a")));
  const results = await Promise.allSettled(readers.map((reader) => reader.read()));
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(exceededLimits["unsent-bytes"]).toBe(1);
});

test.each([5, 70_000, 5 * 65_536])(
  "a response of %i bytes is complete and leaves no timer",
  async (length) => {
    const text = "abcde".repeat(length / 5);
    const parts = [new TextEncoder().encode(text)];
    expect(await new Response(send(() => parts.pop() ?? null).body).text()).toBe(text);
    expect(vi.getTimerCount()).toBe(0);
  },
);

test("the platform gets a response that needs no token in pieces of 4 KiB", async () => {
  const { body } = await new LiveGateway().raw("/openapi.json");
  expect((await body?.getReader().read())?.value).toHaveLength(4096);
});

test("a burst of first requests compresses a public file once", async () => {
  vi.useRealTimers();
  const gateway = new LiveGateway();
  const encoding = async () => {
    const response = await gateway.raw("/openapi.json", { headers: { "Accept-Encoding": "gzip" } });
    return response.headers.get("Content-Encoding");
  };
  expect(await Promise.all([encoding(), encoding(), encoding()])).toEqual(["gzip", null, null]);
  expect(await encoding()).toBe("gzip");
});

test("concurrent reads of twice the share of memory wait for each other, and each one is computed once", async () => {
  vi.useRealTimers();
  const gateway = LiveGateway.formatted();
  await gateway.join(101);
  const topic_name = "t".repeat(249);
  await gateway.ask("POST", "/topics", { topic_name, partitions_count: 1000 });
  const read = async () =>
    (await (await gateway.raw(`${gateway.clusterPath}/topics/${topic_name}/partitions`)).text())
      .length;
  const size = await read();
  const length = Math.ceil((2 * MEMORY.httpResponseBytes) / size);
  const calls = vi.spyOn(LeaderClient.prototype, "call");
  expect(await Promise.all(Array.from({ length }, read))).toEqual(Array(length).fill(size));
  expect(calls).toHaveBeenCalledTimes(length);
});
