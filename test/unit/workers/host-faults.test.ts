/** What the isolate remembers about the failures of a controller's object. */

import { expect, test } from "vitest";
import { faultOfError } from "../../../src/controller/call-data/faults.ts";
import {
  forgetHostFaults,
  HostFaults,
  hostFaultsOf,
} from "../../../workers/bindings/host-faults.ts";

function observed() {
  const events: string[] = [];
  const faults = new HostFaults(2, (line) => events.push(JSON.parse(line).event));
  const current = (nowMs: number) => faults.addTo({ faults: [] }, nowMs).faults;
  return { faults, events, current };
}

test.each([
  ["database or disk is full: SQLITE_FULL", "disk-full"],
  ["controller 2 aborted: attempt to write a readonly database: SQLITE_READONLY", "disk-read-only"],
  ["disk I/O error: SQLITE_IOERR (extended: SQLITE_IOERR_WRITE)", "disk-failed"],
])("the error %j is one fault, however often the controller restarts", (message, name) => {
  const { faults, events } = observed();
  for (let nowMs = 0; nowMs < 20; nowMs++) {
    expect(faults.onStart(nowMs)).toBe(nowMs > 0);
    if (nowMs % 2 === 0) faults.onCallFailed(message, nowMs);
    else expect(faultOfError(faults.onFailure(message, nowMs))).toBe(name);
  }
  faults.onStart(20);
  faults.onWritten(21);
  expect(events).toEqual([name, "fault-cleared"]);
  expect(faults.counts).toEqual({ [name]: 1 });
});

test("the fifth abort within 30 s is a restart loop, which ends 30 s after the last one", () => {
  const { faults, events, current } = observed();
  const named = [0, 1000, 2000, 3000, 4000, 5000].map((nowMs) => {
    faults.onStart(nowMs);
    return faultOfError(faults.onFailure("a bug", nowMs));
  });
  expect(named).toEqual([null, null, null, null, "restart-loop", "restart-loop"]);
  faults.onStart(6000);
  faults.onWritten(6000);
  expect(current(34_999)).toEqual([{ name: "restart-loop", detail: "a bug", sinceMs: 4000 }]);
  expect(current(35_000)).toEqual([]);
  expect(events).toEqual(["restart-loop", "fault-cleared"]);
});

test.each([
  ["resets without an error are a restart loop", 500, ["restart-loop"]],
  ["evictions of an idle object are no restart loop", 10_000, []],
])("%s", (_, intervalMs, expected) => {
  const { faults, events } = observed();
  for (let start = 0; start < 20; start++) faults.onStart(start * intervalMs);
  expect(events).toEqual(expected);
});

test("damage reaches only the next start, and is forgotten with its controller", () => {
  const damage = { part: "log", detail: "checksum" } as const;
  for (const key of ["a", "b"]) hostFaultsOf(1, key).onDamage(damage);
  forgetHostFaults(1, "b");
  const taken = ["c", "b", "a", "a"].map((key) => hostFaultsOf(1, key).takeDamage());
  for (const key of ["a", "b", "c"]) forgetHostFaults(1, key);
  expect(taken).toEqual([undefined, undefined, damage, undefined]);
});
