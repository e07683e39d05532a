/**
 * How often a bridge calls a Worker that refuses it, and how soon it returns. Time is virtual, and
 * the sockets are imitated, so that a test can count the requests of many minutes.
 */

import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { PassThrough, Readable } from "node:stream";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { waitForQuorum } from "../../../cli/bridge/bridge-command.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { BridgeToken } from "../../../host/bridge/bridge-token.ts";
import { CrashMonitor } from "../../../host/bridge/crash-monitor.ts";
import { Link } from "../../../host/bridge/link.ts";
import { LocalConnection } from "../../../host/bridge/local-connection.ts";
import { RequestPacer } from "../../../host/bridge/request-pacer.ts";
import { VoterFollower } from "../../../host/bridge/voter-follower.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { FakeGateway, failure } from "../client/fake-gateway.ts";

beforeEach(() => {
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"],
    fakeNodeBuiltins: true,
  });
});
afterEach(() => void vi.useRealTimers());

const BASE_URL = "http://gateway.test";
const FRAME = Buffer.from(withLengthPrefix(Buffer.from("kafka")));
const QUORUM = { endpoints: [], bootstrap_endpoints: [] };
/** A stock broker reconnects five times a second. */
const RECONNECT_MS = 200;
const MINUTE_MS = 60_000;

/** What happens to a handshake. A number is the status of a refusal. */
type Reply = number | "works" | "reset" | "silence" | "closed at once";

class ImitatedWebSocket extends EventEmitter {
  #reply: Reply = "silence";
  #isClosed = false;

  answer(reply: Reply): void {
    this.#reply = reply;
    if (reply === "reset") this.close();
    else if (typeof reply === "number") {
      const body = Readable.from([Buffer.from(`{"error_code":${reply},"message":"Refused."}`)]);
      const head = { statusCode: reply, headers: {} };
      this.emit("unexpected-response", null, Object.assign(body, head));
    } else if (reply !== "silence") {
      this.emit("upgrade", { socket: { bytesRead: 0 } });
      this.emit("open");
    }
  }

  send(): void {
    setTimeout(() => {
      if (this.#reply === "works") this.emit("message", FRAME, true);
      this.close();
    }, 1);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.emit("close");
  }

  terminate = this.close;
  resume(): void {}
  ping(): void {}
}

/** A bridge with one broker, which tries the controllers in turn. */
async function forgottenBridge(controllerCount: number) {
  const worker = { replyOf: (_id: number): Reply => "works", lookupStatus: 200, requests: 0 };
  const dial = (url: URL) => {
    worker.requests += 1;
    const webSocket = new ImitatedWebSocket();
    const reply = worker.replyOf(Number(url.pathname.split("/")[2]));
    setTimeout(() => webSocket.answer(reply), 1);
    return webSocket as never;
  };
  const fetch = async (url: string) => {
    worker.requests += 1;
    const status = worker.lookupStatus;
    // A cluster without a leader may still tell its ID.
    if (url.endsWith("/id") && [200, 503].includes(status)) return Response.json({ id: "c" });
    return Response.json(status === 200 ? QUORUM : { error_code: status }, { status });
  };
  const clientOf = () => new QuorateClient({ url: BASE_URL, fetch, maxTries: 1 });
  const print = () => undefined;
  const follower = new VoterFollower({ url: BASE_URL, print, clientOf });
  const crashes = new CrashMonitor(print);
  const isAlive = async () => false;
  const parts = { token: new BridgeToken({}), pacer: new RequestPacer(), crashes, dial, isAlive };
  const options = { url: BASE_URL, print, onVotersStale: () => follower.refresh() };
  const links = Array.from({ length: controllerCount }, (_, id) => new Link(id, parts, options));
  const bridge = { ...parts, follow: async () => [], close: async () => undefined };
  await follower.start(bridge, QUORUM as never);

  let turn = 0;
  /** Resolves to whether a controller has answered. */
  const reconnect = async (): Promise<boolean> => {
    let isAnswered = false;
    const socket = new PassThrough();
    socket.write(FRAME);
    socket.write = () => (isAnswered = true);
    links[turn++ % links.length]!.forward(new LocalConnection(socket as unknown as Socket));
    await vi.advanceTimersByTimeAsync(RECONNECT_MS);
    socket.destroy();
    return isAnswered;
  };
  /** Runs the broker, and returns the number of the bridge's requests. */
  const run = async (durationMs: number): Promise<number> => {
    const before = worker.requests;
    for (let passedMs = 0; passedMs < durationMs; passedMs += RECONNECT_MS) await reconnect();
    return worker.requests - before;
  };
  const msUntilAnswered = async (): Promise<number> => {
    let passedMs = 0;
    while (passedMs < MINUTE_MS && !(await reconnect())) passedMs += RECONNECT_MS;
    return passedMs;
  };
  return { worker, links, follower, run, reconnect, msUntilAnswered };
}

test.each<[Reply, number, number]>([
  [404, 404, 1],
  [404, 404, 5],
  [404, 200, 3],
  [401, 401, 3],
  [403, 200, 3],
  [429, 429, 3],
  [503, 503, 1],
  ["reset", 503, 3],
  ["silence", 503, 3],
  ["closed at once", 200, 3],
])(
  "if handshakes get %j and voter lookups %i, a bridge to %i controllers makes at most 20,000 requests a day",
  async (reply, lookupStatus, controllerCount) => {
    const { worker, follower, run } = await forgottenBridge(controllerCount);
    Object.assign(worker, { replyOf: () => reply, lookupStatus });
    follower.refresh();
    const atFirst = await run(2 * MINUTE_MS);
    const perDay = atFirst + (await run(4 * MINUTE_MS)) * 360;
    expect(perDay).toBeGreaterThan(10_000);
    expect(perDay).toBeLessThanOrEqual(20_000);
  },
);

test("crash reports wait for their turn too", async () => {
  const { worker, links, run } = await forgottenBridge(3);
  worker.replyOf = () => 503;
  await run(2 * MINUTE_MS);
  await vi.advanceTimersByTimeAsync(5000);
  const before = worker.requests;
  for (const link of links) link.send("listeners 11 5 closed");
  expect(worker.requests - before).toBe(1);
});

test("each of several outages of 10 s delays no connection", async () => {
  const { worker, run, msUntilAnswered } = await forgottenBridge(1);
  for (let outages = 0; outages < 3; outages++) {
    worker.replyOf = () => 503;
    await run(10_000);
    worker.replyOf = () => "works";
    expect(await msUntilAnswered()).toBe(0);
  }
});

test.each([
  [3, [], 5000],
  [3, [0], 10_000],
  [3, [1], 10_000],
  [3, [2], 10_000],
  [5, [0, 1], 15_000],
  [5, [2, 3], 15_000],
])(
  "after a long outage of %i controllers, of which %j stay down, a broker is back within %i ms",
  async (controllerCount, downIds: number[], limitMs) => {
    const { worker, follower, run, reconnect, msUntilAnswered } =
      await forgottenBridge(controllerCount);
    Object.assign(worker, { replyOf: () => 503, lookupStatus: 503 });
    follower.refresh();
    await run(2 * MINUTE_MS);
    worker.replyOf = (id) => (downIds.includes(id) ? 503 : "works");
    worker.lookupStatus = 200;
    expect(await msUntilAnswered()).toBeLessThanOrEqual(limitMs);
    let answered = 0;
    for (let tries = 0; tries < controllerCount; tries++) answered += Number(await reconnect());
    expect(answered).toBe(controllerCount - downIds.length);
  },
);

test("a controller that stays down does not delay the connections to another", async () => {
  const { worker, run, reconnect } = await forgottenBridge(2);
  worker.replyOf = (id) => (id === 0 ? 503 : "works");
  await run(2 * MINUTE_MS);
  expect([await reconnect(), await reconnect()]).toEqual([false, true]);
});

test("a bridge that starts without its cluster slows down to one request in 5 s", async () => {
  const gateway = new FakeGateway().give(failure(404, 404));
  void waitForQuorum(gateway.client({ maxTries: 1 }), () => undefined);
  await vi.advanceTimersByTimeAsync(2 * MINUTE_MS);
  gateway.seen.length = 0;
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
  expect(gateway.seen).toHaveLength(12);
});
