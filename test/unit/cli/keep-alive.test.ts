/** The detection of dead links by `quorate bridge`. */

import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { WebSocket } from "ws";
import { keepAlive, PING_MS } from "../../../host/bridge/keep-alive.ts";

class Link extends EventEmitter {
  isPaused = false;
  readonly ping = vi.fn();
  readonly terminate = vi.fn();
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function watchedLink(): Link {
  const link = new Link();
  keepAlive(link as unknown as WebSocket);
  return link;
}

test("a WebSocket link without a pong is terminated when the next ping is due", () => {
  const link = watchedLink();
  vi.advanceTimersByTime(PING_MS);
  link.emit("pong");
  vi.advanceTimersByTime(PING_MS);
  expect([link.ping.mock.calls.length, link.terminate.mock.calls.length]).toEqual([2, 0]);
  vi.advanceTimersByTime(PING_MS);
  expect(link.terminate).toHaveBeenCalledTimes(1);
});

test("a WebSocket link that is paused for backpressure is not terminated", () => {
  const link = watchedLink();
  vi.advanceTimersByTime(PING_MS);
  link.isPaused = true;
  vi.advanceTimersByTime(10 * PING_MS);
  link.isPaused = false;
  link.emit("pong");
  vi.advanceTimersByTime(PING_MS);
  expect(link.terminate).not.toHaveBeenCalled();
});
