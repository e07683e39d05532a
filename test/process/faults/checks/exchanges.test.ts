/** What the response to a retried change tells about earlier attempts. */

import { expect, test } from "vitest";
import { type AttemptEnd, mayStillTakeEffect, type Request } from "./exchanges.ts";

const DONE: AttemptEnd = { kind: "answered", status: 204, message: "" };
const UNTOUCHED = "There is no active controller. Nothing was changed.";

function isOpen(ends: readonly AttemptEnd[], method: Request["method"] = "PUT"): boolean {
  const attempts = ends.map((end) => ({ controllerId: 1, invokedAt: 0, endedAt: 1, end }));
  const request = { method, path: "/topics/a", key: "k" };
  const times = { client: 1, patienceMs: 1, invokedAt: 0, endedAt: 1 };
  return mayStillTakeEffect({ ...times, request, attempts, answer: null });
}

test.each<AttemptEnd>([
  { kind: "given-up" },
  { kind: "broken", reason: "reset" },
  { kind: "answered", status: 503, message: "The outcome is unknown." },
])("an attempt that ended with $kind $status may still take effect", (end) => {
  expect(isOpen([end, DONE])).toBe(true);
  expect(isOpen([end, DONE], "GET")).toBe(false);
});

test.each<AttemptEnd>([{ kind: "refused" }, { kind: "answered", status: 503, message: UNTOUCHED }])(
  "an attempt that ended with $kind $status has no further effect",
  (end) => {
    expect(isOpen([end, DONE])).toBe(false);
  },
);

test("the last attempt is judged by its own response", () => {
  expect(isOpen([{ kind: "given-up" }])).toBe(false);
});
