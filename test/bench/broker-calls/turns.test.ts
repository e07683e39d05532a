/** The order in which `broker-calls` measures the systems. */

import { expect, test } from "vitest";
import { type Contender, takeTurns } from "./turns.ts";

/** The steps of the systems a, b and c. A warm-up is in upper case. */
async function stepsOf(stages: number, rounds: number, failingStep?: string): Promise<string> {
  const steps: string[] = [];
  const take = async (step: string): Promise<void> => {
    steps.push(step);
    if (step === failingStep) throw new Error(step);
  };
  const contenders = ["a", "b", "c"].map(
    (name): Contender => ({
      name,
      warmUp: () => take(name.toUpperCase()),
      measure: (_, round) => take(name + round),
    }),
  );
  const attempt = <T>(_: string, work: () => Promise<T>) => work().catch(() => undefined);
  await takeTurns(contenders, { stages, rounds }, { attempt });
  return steps.join(" ");
}

test("all systems warm up, and then take turns in an order that each round reverses", async () => {
  expect(await stepsOf(2, 3)).toBe(
    "A B C a0 b0 c0 c1 b1 a1 a2 b2 c2 C B A c0 b0 a0 a1 b1 c1 c2 b2 a2",
  );
});

test("the other systems continue without one that has failed", async () => {
  expect(await stepsOf(2, 2, "b0")).toBe("A B C a0 b0 c0 c1 a1 A C a0 c0 c1 a1");
});
