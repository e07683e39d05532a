/** The limits on responses whose client does not read. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MAX_CONNECTIONS_PER_ADDRESS } from "../../../../src/limits/connection-limit.ts";
import { type NextPart, Transfers } from "../../../../workers/gateway/http/transfers.ts";
import { GatewayMetrics } from "../../../../workers/gateway/metrics/gateway-metrics.ts";
import { LiveGateway } from "../live-gateway.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function send(nextPart: NextPart, isPublic = false) {
  const { exceededLimits } = new GatewayMetrics();
  const disconnect = vi.fn();
  const body = new Transfers(exceededLimits).send(
    { address: null, isPublic, disconnect },
    nextPart,
  );
  return { body, disconnect, exceededLimits };
}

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

test("a new response evicts the oldest one of its address, not one that has just begun", async () => {
  const transfers = new Transfers(new GatewayMetrics().exceededLimits);
  const recipient = { address: "10.0.0.1", isPublic: false, disconnect() {} };
  const open = () => transfers.send(recipient, () => new Uint8Array(1)).getReader();
  const earlier = Array.from({ length: MAX_CONNECTIONS_PER_ADDRESS - 1 }, open);
  for (const reader of earlier) await reader.read();
  for (const reader of [open(), open()]) expect((await reader.read()).value).toHaveLength(1);
  await expect(earlier[0]?.read()).rejects.toThrow("connections-per-address");
});

test("public responses that the platform drops evict no stream and no request body", async () => {
  const transfers = new Transfers(new GatewayMetrics().exceededLimits);
  const address = "10.0.0.1";
  const open = (isPublic: boolean) =>
    transfers.send({ address, isPublic, disconnect() {} }, () => new Uint8Array(1));
  const stream = open(false);
  for (let i = 0; i < MAX_CONNECTIONS_PER_ADDRESS; i++) open(true);
  const receive = () =>
    transfers.receive(new Request("http://a/", { method: "POST", body: "a" }), address, 1);
  expect(await Promise.all([receive(), receive()])).toEqual([Uint8Array.of(97), Uint8Array.of(97)]);
  expect((await stream.getReader().read()).value).toHaveLength(1);
});

test.each([5, 20_480, 70_000])(
  "a public response of %i bytes is complete and leaves no timer",
  async (length) => {
    const text = "abcde".repeat(length / 5);
    const parts = [new TextEncoder().encode(text)];
    expect(await new Response(send(() => parts.pop() ?? null, true).body).text()).toBe(text);
    expect(vi.getTimerCount()).toBe(0);
  },
);

test("the platform gets a response that needs no token in pieces of 4 KiB", async () => {
  const { body } = await new LiveGateway().raw("/openapi.json");
  expect((await body?.getReader().read())?.value).toHaveLength(4096);
});

test("an address downloads 32 MiB without a token and then gets 429, unlike other addresses", async () => {
  const gateway = new LiveGateway();
  const get = (address: string, path = "/openapi.json") =>
    gateway.raw(path, { headers: { "CF-Connecting-IP": address } });
  const { byteLength } = await (await get("10.0.0.1")).arrayBuffer();
  let served = 1;
  while (served < 1000 && (await get("10.0.0.1")).ok) served++;
  expect(served).toBe(Math.ceil(2 ** 25 / (byteLength + 1)));
  const responses = [await get("10.0.0.1"), await get("10.0.0.1", "/livez"), await get("10.0.0.2")];
  expect(responses.map(({ status }) => status)).toEqual([429, 200, 200]);
});
