/** The limit on the log lines that clients cause. */

import { expect, test } from "vitest";
import { LogThrottle } from "../../../src/limits/log-throttle.ts";

test("a repeated line is logged once a minute, with the number of omitted lines", () => {
  const throttle = new LogThrottle();
  const line = { reason: "wrong password" };
  const logged = [0, 59_999, 60_000].map((nowMs) => throttle.admitUnlessRepeated("a", line, nowMs));
  expect(logged).toEqual([line, null, { ...line, omittedBefore: 1 }]);
});

test("one client can log 1,000 lines at once, and all clients together 10,000", () => {
  const throttle = new LogThrottle();
  const flood = (client: number): number =>
    Array.from({ length: 1500 }).filter(() => throttle.admit(`${client}`, {}, 0) !== null).length;
  const counts = Array.from({ length: 11 }, (_, client) => flood(client));
  expect(counts).toEqual([...Array(10).fill(1000), 0]);
});
