/** The detection of dead links by `quorate bridge`. */

import { EventEmitter } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { WebSocket } from "ws";
import { keepAlive } from "../../../host/bridge/keep-alive.ts";

class Link extends EventEmitter {
  isPaused = false;
  isWaiting = false;
  receivedBytes = 0;
  readonly calls: string[] = [];
  readonly ping = () => this.calls.push(`ping at ${Date.now()}`);
  readonly send = () => this.calls.push(`message at ${Date.now()}`);
  readonly terminate = () => this.calls.push(`terminate at ${Date.now()}`);
}

let link: Link;

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  link = new Link();
  keepAlive(link as unknown as WebSocket, {
    receivedBytes: () => link.receivedBytes,
    isWaiting: () => link.isWaiting,
    onLost: () => {},
  });
});
afterEach(() => {
  vi.useRealTimers();
});

test("an idle WebSocket gets a ping after 2 s of silence, and is terminated after 5 s", () => {
  vi.advanceTimersByTime(2000);
  link.receivedBytes += 2;
  vi.advanceTimersByTime(60_000);
  expect(link.calls).toEqual(["ping at 2000", "ping at 4500", "terminate at 7500"]);
});

test("a WebSocket with a waiting request gets no ping, which a proxy could answer for a lost controller", () => {
  link.isWaiting = true;
  vi.advanceTimersByTime(60_000);
  expect(link.calls).toEqual(["message at 2000", "terminate at 5000"]);
});

test("a WebSocket that receives a long message slowly is not terminated", () => {
  for (; link.receivedBytes < 60; link.receivedBytes++) vi.advanceTimersByTime(1000);
  expect(link.calls).toEqual([]);
});

test("a WebSocket that is paused for backpressure is not terminated", () => {
  link.isPaused = true;
  vi.advanceTimersByTime(60_000);
  expect(link.calls).toEqual([]);
});
