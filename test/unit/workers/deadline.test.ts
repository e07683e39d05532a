/** The timer of a controller. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Deadline } from "../../../workers/controller/deadline.ts";

beforeEach(() => void vi.useFakeTimers({ now: 1000 }));
afterEach(() => void vi.useRealTimers());

function deadlineOf(onDue: () => void): Deadline {
  const storage = { getAlarm: async () => null, setAlarm: async () => undefined };
  return new Deadline(storage as unknown as DurableObjectStorage, Date.now, onDue, false);
}

test("further events do not put an overdue deadline behind newer timers", () => {
  const fired: string[] = [];
  const deadline = deadlineOf(() => fired.push("deadline"));
  deadline.set(0, Date.now());
  setTimeout(() => fired.push("newer"), 0);
  deadline.set(0, Date.now());
  vi.runAllTimers();
  expect(fired).toEqual(["deadline", "newer"]);
});

test("an overdue deadline replaces a timer that is not due yet", () => {
  const firedMs: number[] = [];
  const deadline = deadlineOf(() => firedMs.push(Date.now()));
  deadline.set(2000, Date.now());
  deadline.set(0, Date.now());
  vi.runAllTimers();
  expect(firedMs).toEqual([1000]);
});
