/** When the gateway ends the stream of a watch, and when it keeps reading. */

import { expect, test } from "vitest";
import { HttpError } from "../../../../workers/gateway/http/kafka-error.ts";
import { watchStream } from "../../../../workers/gateway/streams/watch-stream.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";

const OPENING = "retry: 100\n\n";
const HEARTBEAT = ": heartbeat\n\n";
const REVOKED = new HttpError(401, 40101, "Revoked.");

/** Streams a watch whose reads, in turn, end at these positions or throw these errors. */
async function stream(...results: readonly (string | Error)[]) {
  const timers = new VirtualTimers();
  const readsFrom: (string | null)[] = [];
  const read = async (from: string | null) => {
    const result = results[readsFrom.push(from) - 1] ?? new Error("One read too many.");
    if (result instanceof Error) throw result;
    return { events: new Uint8Array(0), position: result };
  };
  const nextChunk = await watchStream(timers, read, null);
  let text = "";
  for (let chunk = await nextChunk(); chunk !== null; chunk = await nextChunk())
    text += new TextDecoder().decode(chunk);
  return { text, readsFrom, elapsedMs: timers.nowMs() };
}

test("a watch that is behind ends as soon as a read makes no progress", async () => {
  expect(await stream("5.1", "5.2", "5.2")).toMatchObject({
    text: `${OPENING}id: 5.1\n\nid: 5.2\n\n`,
    readsFrom: [null, "5.1", "5.2"],
  });
});

test("an idle watch stays open for 400 reads, and then ends before the platform ends it", async () => {
  const { text } = await stream(...Array(401).fill("5"));
  expect(text).toBe(OPENING + HEARTBEAT.repeat(400));
});

test("a watch that exceeds the request rate waits a second, and continues where it was", async () => {
  expect(await stream("5", new HttpError(429, 42902, "Too fast."), "6", REVOKED)).toEqual({
    text: `${OPENING}: too many requests\n\n${HEARTBEAT}: 401 Revoked.\n\n`,
    readsFrom: [null, "5", "5", "6"],
    elapsedMs: 1000,
  });
});

test("a watch that stays over the request rate also ends after 400 reads", async () => {
  const { text } = await stream("5", ...Array(400).fill(new HttpError(429, 42902, "Too fast.")));
  expect(text).toBe(OPENING + ": too many requests\n\n".repeat(400));
});

test("an unexpected error breaks the stream, so that the client does not see its message", async () => {
  await expect(stream("5", new Error("A bug."))).rejects.toThrow("A bug.");
});
