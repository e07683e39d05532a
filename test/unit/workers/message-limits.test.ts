/** The limits on what a client sends over a WebSocket. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MessageLimits } from "../../../workers/controller/connections/message-limits.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The number of messages that pass, and the reason for refusing the next one. */
function accepted(bytes: number, after?: (limits: MessageLimits) => void) {
  const limits = new MessageLimits();
  for (let count = 0; count < 5000; count++) {
    const reason = limits.onMessage(bytes);
    if (reason !== null) return [count, reason];
    after?.(limits);
  }
  return "all";
}

test("small messages are limited unless they get responses", () => {
  expect(accepted(1)).toEqual([256, "too many small messages"]);
  const respond = (limits: MessageLimits): void => {
    limits.onResponse();
    vi.runAllTimers();
  };
  expect(accepted(1, respond)).toBe("all");
});

test("the messages in one turn of the event loop are limited, even if they get responses", () => {
  expect(accepted(1, (limits) => limits.onResponse())).toEqual([2048, "too many messages at once"]);
});

test("bytes count until the node has handled them", () => {
  expect(accepted(65_536)).toEqual([256, "too many bytes wait to be handled"]);
  const handle = (limits: MessageLimits): void => {
    limits.onHandled(65_536);
    vi.runAllTimers();
  };
  expect(accepted(65_536, handle)).toBe("all");
});
