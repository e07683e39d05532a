/** A Kafka connection over TCP, on web streams in the place of workerd's socket. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { serveTcp } from "../../../workers/controller/connections/kafka-socket.ts";

const IGNORING = {
  received: async () => undefined,
  closed: () => undefined,
  woken: () => undefined,
  reported: () => undefined,
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The controller responds and closes at once. The write settles with `sent`. */
async function closeDuringWrite(sent: () => Promise<void>) {
  const close = vi.fn(async () => undefined);
  const socket = {
    opened: Promise.resolve({ localAddress: "127.0.0.1:1" }),
    readable: new ReadableStream({ type: "bytes" }),
    writable: new WritableStream({ write: sent }),
    close,
  };
  void serveTcp(socket as unknown as Socket, {
    opened(connection) {
      connection.write(Uint8Array.of(1));
      connection.close("done");
      return 1;
    },
    ...IGNORING,
  });
  await vi.advanceTimersByTimeAsync(0);
  return close;
}

test.each([
  ["is sent", () => Promise.resolve()],
  ["fails", () => Promise.reject(new Error("reset"))],
])("a closed connection leaves no timer when its last write %s", async (_, sent) => {
  expect(await closeDuringWrite(sent)).toHaveBeenCalled();
  expect(vi.getTimerCount()).toBe(0);
});

test("a client that does not read its last response is disconnected after 10 s", async () => {
  const close = await closeDuringWrite(() => new Promise(() => undefined));
  await vi.advanceTimersByTimeAsync(9999);
  expect(close).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(close).toHaveBeenCalledOnce();
});
