/** The arithmetic of the cost benchmark. */

import { expect, test } from "vitest";
import { NO_USAGE } from "../../harness/deployment/usage.ts";
import { monthlyCost } from "../../harness/production/prices.ts";

test("the usage of an hour is scaled to 30 days, 20 messages count as one request, and the bill is rounded up to millions", () => {
  const usage = {
    elapsedMs: 3_600_000,
    awakeMs: 3_600_000,
    calls: 40,
    registryCalls: 60,
    workerRequests: 25_000,
    logBytes: 100e6,
    alarms: 900,
    messages: 20_000,
    rowsRead: 1e6,
    rowsWritten: 1000,
  };
  expect(monthlyCost(usage, 3)).toEqual({
    gigabyteSeconds: expect.closeTo(995_328),
    requests: 1_440_000,
    rowsWritten: 720_000,
    rowsRead: 720_000_000,
    workerRequests: 18e6,
    logKilobytes: 72e6,
    dollars: expect.closeTo(12.4416 + 0.216 + 0.72 + 0.72 + 5.4 + 18, 6),
    billDollars: expect.closeTo(5 + 12.5 + 0.15 + 2.4 + 5.5, 6),
  });
});

test("objects that can hibernate and get no event cost only the plan", () => {
  const unused = { ...NO_USAGE, registryCalls: 0, workerRequests: 0, logBytes: 0 };
  expect(monthlyCost({ ...unused, elapsedMs: 300_000, awakeMs: 0 }, 3)).toMatchObject({
    dollars: 0,
    billDollars: 5,
  });
});
