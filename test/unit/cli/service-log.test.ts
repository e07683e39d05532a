// The log of a service whose reader has stalled.

import { PassThrough } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { ServiceLog } from "../../../cli/command/service-log.ts";

function stalledLog() {
  const stream = new PassThrough({ encoding: "utf8" });
  const log = new ServiceLog(stream, (count) => `dropped ${count}`);
  for (let i = 0; i < 20; i++) log.write("x".repeat(1024 * 1024));
  return { stream, log };
}

test("lines beyond 16 MiB are dropped, and counted when the reader continues", async () => {
  const { stream, log } = stalledLog();
  const chunks = stream.toArray();
  await log.flush();
  log.write("next");
  stream.end();
  expect((await chunks).join("").split("\n").slice(16)).toEqual(["dropped 4", "next", ""]);
});

test("a stalled reader delays the exit by 5 s", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const flushed = stalledLog().log.flush();
  vi.advanceTimersByTime(5000);
  await expect(flushed).resolves.toBeUndefined();
});
