/** The pauses between retries. Time is virtual, and the jitter is at its least. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { waitForQuorum } from "../../../cli/bridge/bridge-command.ts";
import { RequestLoop } from "../../../client/broker/request-loop.ts";
import { BrokerSession, MetadataCache } from "../../../client/quorate-client.ts";
import { BridgeToken } from "../../../host/bridge/bridge-token.ts";
import { RequestPacer } from "../../../host/bridge/request-pacer.ts";
import { VoterFollower } from "../../../host/bridge/voter-follower.ts";
import { FakeGateway, failure, json } from "./fake-gateway.ts";

beforeEach(() => {
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "performance"],
    fakeNodeBuiltins: true,
  });
  vi.spyOn(crypto, "getRandomValues").mockImplementation((zeros) => zeros);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const REFUSAL = failure(404, 404);
const ignore = () => undefined;

/** Runs for two minutes. Returns the first `count` pauses between requests, and then the last. */
async function pausesOf({ seen }: FakeGateway, count: number): Promise<number[]> {
  await vi.advanceTimersByTimeAsync(120_000);
  const pausesMs = seen.slice(1).map(({ atMs }, index) => atMs - seen[index]!.atMs);
  return [...pausesMs.slice(0, count), pausesMs.at(-1)!];
}

test("a broker's start doubles its pause, and in a long outage makes one attempt in 5 s", async () => {
  const gateway = new FakeGateway().give(failure(503, 50301));
  const session = new BrokerSession(gateway.client({ maxTries: 2 }), {
    brokerId: 1,
    listeners: [],
    timeoutMs: 600_000,
    store: { read: () => null, write: ignore },
    onReplica: ignore,
    onRemoved: ignore,
    onError: ignore,
  });
  void session.start();
  // The client's own retries come after 50 ms.
  expect(await pausesOf(gateway, 6)).toEqual([50, 500, 50, 1000, 50, 1000, 5000]);
});

test("a cache doubles its pause, begins again after a success, and slows down in a long outage", async () => {
  const events = [{ type: "COMMIT", offset: 5, position: "5" }];
  const read = json({ events, has_more: false, position: "5" });
  const gateway = new FakeGateway().give(read, REFUSAL, REFUSAL, REFUSAL, read, REFUSAL);
  await new MetadataCache(gateway.client()).start();
  expect(await pausesOf(gateway, 7)).toEqual([0, 500, 1000, 1000, 0, 500, 1000, 5000]);
});

test("the jitter only lengthens the pause that Retry-After asks for", async () => {
  const gateway = new FakeGateway().give(failure(429, 42902, { "Retry-After": "3" }), json({}));
  void gateway.client().topics.get("t");
  expect(await pausesOf(gateway, 0)).toEqual([3050]);
});

/** Runs a loop that pauses for a minute after a success. Returns the times of its requests. */
function requestTimes(loop: RequestLoop, request: (count: number) => void): number[] {
  const startMs = performance.now();
  const timesMs: number[] = [];
  const step = async () => {
    request(timesMs.push(performance.now() - startMs));
    return 60_000;
  };
  void loop.run(new AbortController().signal, step, ignore);
  return timesMs;
}

test("a broker's loop that is woken during a request skips the next pause, and only that one", async () => {
  const loop = new RequestLoop({ maxMs: 2000 });
  const timesMs = requestTimes(loop, (count) => count === 1 && loop.wake());
  await vi.advanceTimersByTimeAsync(60_000);
  expect(timesMs).toEqual([0, 0, 60_000]);
});

test("a broker's loop retries quickly again in a second outage that soon follows a long one", async () => {
  const loop = new RequestLoop({ maxMs: 2000 });
  let isDown = true;
  const timesMs = requestTimes(loop, () => {
    if (isDown) throw new Error("Down.");
  });
  await vi.advanceTimersByTimeAsync(70_000);
  expect(loop.isSlowedDown).toBe(true);
  isDown = false;
  await vi.advanceTimersByTimeAsync(5000);
  isDown = true;
  timesMs.length = 0;
  loop.wake();
  await vi.advanceTimersByTimeAsync(1000);
  expect(timesMs).toEqual([75_000, 75_250, 75_750]);
});

test("a bridge that waits for its cluster asks every 2 s at first", async () => {
  const gateway = new FakeGateway().give(REFUSAL);
  void waitForQuorum(gateway.client(), ignore);
  expect(await pausesOf(gateway, 3)).toEqual([2000, 2000, 2000, 5000]);
});

test("a bridge that cannot open a voter's port looks up the voters less and less often", async () => {
  const endpoints = [{ controller_id: 1, host: "127.0.0.1", port: 9093 }];
  const quorum = { endpoints, bootstrap_endpoints: [] };
  const gateway = new FakeGateway().give(json(quorum));
  const follower = new VoterFollower({ url: "", print: ignore, clientOf: () => gateway.client() });
  const follow = async () => [{ port: 9093, error: new Error("EADDRINUSE") }];
  const bridge = { token: new BridgeToken({}), pacer: new RequestPacer(), follow };
  await follower.start(bridge as never, quorum as never);
  expect(await pausesOf(gateway, 8)).toEqual([50, 100, 200, 400, 800, 1600, 3200, 5000, 5000]);
});

test("a bridge that has found the voters after some failures returns to its shortest pause", async () => {
  const quorum = { endpoints: [], bootstrap_endpoints: [] };
  const gateway = new FakeGateway().give(
    REFUSAL,
    REFUSAL,
    REFUSAL,
    json(quorum),
    REFUSAL,
    json(quorum),
  );
  const follower = new VoterFollower({ url: "", print: ignore, clientOf: () => gateway.client() });
  const bridge = { token: new BridgeToken({}), pacer: new RequestPacer(), follow: async () => [] };
  await follower.start(bridge as never, quorum as never);
  follower.refresh();
  // This is during the pause after the first success.
  setTimeout(() => follower.refresh(), 400);
  expect(await pausesOf(gateway, 4)).toEqual([50, 100, 200, 400, 50]);
});

test("a voter lookup that is held back asks for its turn twice a second, and so keeps its place", async () => {
  const quorum = { endpoints: [], bootstrap_endpoints: [] };
  const gateway = new FakeGateway().give(json(quorum));
  const follower = new VoterFollower({ url: "", print: ignore, clientOf: () => gateway.client() });
  const startMs = performance.now();
  const askedMs: number[] = [];
  const pacer = new RequestPacer();
  pacer.takeTurn = () => askedMs.push(performance.now() - startMs) === 4;
  const bridge = { token: new BridgeToken({}), pacer, follow: async () => [] };
  await follower.start(bridge as never, quorum as never);
  follower.refresh();
  await vi.advanceTimersByTimeAsync(120_000);
  expect(askedMs).toEqual([0, 500, 1000, 1500]);
  expect(gateway.seen.map(({ atMs }) => atMs - startMs)).toEqual([1500]);
});

test("a bridge stops holding back its requests to a controller two minutes after the last failure", () => {
  const pacer = new RequestPacer();
  pacer.onFailure(1);
  vi.advanceTimersByTime(60_000);
  pacer.onFailure(1);
  vi.advanceTimersByTime(120_000);
  expect([pacer.takeTurn(1), pacer.takeTurn(1)]).toEqual([true, false]);
  vi.advanceTimersByTime(1);
  expect([pacer.takeTurn(1), pacer.takeTurn(1)]).toEqual([true, true]);
});
