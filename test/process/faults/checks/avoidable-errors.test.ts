/** Only failures that a fault explains are excused. */

import { expect, test } from "vitest";
import { Downtimes } from "../driver/downtimes.ts";
import { avoidableErrors } from "./avoidable-errors.ts";
import type { Attempt, AttemptEnd } from "./exchanges.ts";

const PATIENT_MS = 15_000;

function attempt(end: AttemptEnd, invokedAt: number, endedAt: number, controllerId = 1): Attempt {
  return { controllerId, invokedAt, endedAt, end };
}

const answered = (status: number): AttemptEnd => ({ kind: "answered", status, message: "so" });
const broken: AttemptEnd = { kind: "broken", reason: "reset" };
const NONE = { violations: [], delays: [], excused: [] };

function judge(attempts: readonly Attempt[], patienceMs = PATIENT_MS) {
  const downtimes = new Downtimes();
  downtimes.begin(1, "killed", 1000);
  downtimes.end(1, 2000);
  downtimes.begin(2, "stopped", 1000);
  return avoidableErrors([{ name: "c", patienceMs, attempts }], downtimes);
}

test("responses below 500, and broken connections to a killed process, are no violations", () => {
  const reset = attempt(broken, 900, 1001);
  const refused = attempt({ kind: "refused" }, 1500, 1501);
  const fine = [204, 404, 412].map((status) => attempt(answered(status), 5000, 5001));
  expect(judge([reset, refused, ...fine])).toEqual(NONE);
});

test("a connection that breaks without a kill is a violation, or a delay at a frozen process", () => {
  const attempts = [
    attempt(broken, 500, 900),
    attempt({ kind: "refused" }, 1500, 1501, 3),
    attempt(broken, 1500, 1600, 2),
  ];
  expect(judge(attempts)).toEqual({
    violations: [
      "c lost the connection (reset) from controller 1 at 500 to 900 ms",
      "c was refused a connection from controller 3 at 1500 to 1501 ms",
    ],
    delays: ["c lost the connection (reset) from controller 2 at 1500 to 1600 ms"],
    excused: [],
  });
});

test("a 503 before the gateway's timeout is a violation", () => {
  const violations = ["c got 503 (so) from controller 3 at 3000 to 7000 ms"];
  expect(judge([attempt(answered(503), 3000, 7000, 3)])).toEqual({ ...NONE, violations });
});

test("a 503 after the gateway's timeout is excused unless a later request succeeded", () => {
  const late = attempt(answered(503), 3000, 8000, 3);
  const described = ["c got 503 (so) from controller 3 at 3000 to 8000 ms"];
  expect(judge([late])).toEqual({ ...NONE, excused: described });
  const served = attempt(answered(200), 3001, 7400, 3);
  expect(judge([late, served])).toEqual({ ...NONE, delays: described });
  const justBefore = attempt(answered(200), 3001, 7600, 3);
  expect(judge([late, justBefore])).toEqual({ ...NONE, excused: described });
  const atFrozen = attempt(answered(503), 3000, 8000, 2);
  const excused = ["c got 503 (so) from controller 2 at 3000 to 8000 ms"];
  expect(judge([atFrozen, served])).toEqual({ ...NONE, excused });
});

test("a server error other than 503 is never excused", () => {
  expect(judge([attempt(answered(500), 3000, 9000, 3)]).violations).toHaveLength(1);
});

test("a request timeout is a delay, except at a frozen process or for an impatient client", () => {
  const atFrozen = attempt({ kind: "given-up" }, 1500, 16_500, 2);
  const atLiving = attempt({ kind: "given-up" }, 3000, 18_000, 3);
  expect(judge([atFrozen])).toEqual(NONE);
  const delays = ["c got no response from controller 3 at 3000 to 18000 ms"];
  expect(judge([atLiving])).toEqual({ ...NONE, delays });
  expect(judge([atLiving], 300)).toEqual(NONE);
});
