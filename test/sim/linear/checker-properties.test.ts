/** The checker and brute force must agree on random histories of a register. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isLinearizableByBruteForce } from "./brute-force.ts";
import { checkLinearizable } from "./checker.ts";
import type { Model } from "./history.ts";
import {
  REGISTER,
  type RegisterInput,
  type RegisterOperation,
  type RegisterOutput,
} from "./register-model.ts";
import { ARBITRARY_HISTORY, DAMAGED_HISTORY, SIMULATED_HISTORY } from "./simulated-register.ts";

/** The same register without `isObservation`. */
const OPAQUE_REGISTER: Model<number, RegisterInput, RegisterOutput> = {
  initial: REGISTER.initial,
  step: REGISTER.step,
  key: REGISTER.key,
};

/** Compares the verdicts on each history and counts them. */
async function compareOn(
  histories: fc.Arbitrary<RegisterOperation[]>,
  numRuns: number,
): Promise<{ linearizable: number; "not-linearizable": number }> {
  const seen = { linearizable: 0, "not-linearizable": 0 };
  const property = fc.property(histories, (history) => {
    const isLinearizable = isLinearizableByBruteForce(REGISTER, history);
    const expected = isLinearizable ? "linearizable" : "not-linearizable";
    expect(checkLinearizable(REGISTER, history).verdict).toBe(expected);
    expect(checkLinearizable(OPAQUE_REGISTER, history).verdict).toBe(expected);
    seen[expected] += 1;
  });
  await fc.assert(property, { numRuns });
  return seen;
}

test("the simulated history of a register is linearizable", async () => {
  expect(await compareOn(SIMULATED_HISTORY, 2000)).toEqual({
    linearizable: 2000,
    "not-linearizable": 0,
  });
});

test("a simulated history with one change gets the verdict of brute force", async () => {
  const seen = await compareOn(DAMAGED_HISTORY, 5000);
  expect(seen.linearizable).toBeGreaterThan(500);
  expect(seen["not-linearizable"]).toBeGreaterThan(500);
});

test("an arbitrary history of a register gets the verdict of brute force", async () => {
  const seen = await compareOn(ARBITRARY_HISTORY, 5000);
  expect(seen.linearizable).toBeGreaterThan(500);
  expect(seen["not-linearizable"]).toBeGreaterThan(500);
});
