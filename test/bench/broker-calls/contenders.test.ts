/** What one system does in a turn of `broker-calls`. */

import { expect, onTestFinished, test, vi } from "vitest";
import { contenderOf } from "../case/broker-calls.ts";
import { SMOKE } from "../plan.ts";
import { Recorder } from "../recorder.ts";
import { FakeControllers } from "./fake-controllers.ts";
import { REGISTRATION } from "./results.ts";

const STAGE = {
  size: { brokers: 3, waiting: 2, partitions: 0 },
  warmUp: 16,
  count: 5,
  metrics: [[REGISTRATION, "registrationMs"]],
} as const;

function contenderWith(controllers: FakeControllers) {
  const recorder = Object.assign(new Recorder(), { progress() {} });
  const { samples } = recorder;
  const system = { side: "apache", rowsOf: (metric: string) => [metric] } as const;
  return {
    samples,
    ...contenderOf(controllers, system, [STAGE], { samples, recorder, plan: SMOKE }),
  };
}

test("the first requests after a system was idle do not count", async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const durationsMs = [900, 50, 40, 30, 20, 10];
  const { samples, measure } = contenderWith(
    new FakeControllers(() => {
      nowMs += durationsMs.shift()!;
    }),
  );
  await measure(0, 2);
  expect(samples.all).toEqual([
    { case: "broker-calls", metric: REGISTRATION, side: "apache", round: 2, value: 30, unit: "ms" },
  ]);
});

test("brokers wait only during their system's turn, also if it fails", async () => {
  const waitingInTurn = new Set<number>();
  let isBroken = false;
  const controllers = new FakeControllers(() => {
    waitingInTurn.add(controllers.waiting.size);
    if (isBroken) throw new Error("NOT_CONTROLLER");
  });
  const { warmUp, measure } = contenderWith(controllers);
  await warmUp(0);
  expect(controllers.waiting.size).toBe(0);
  isBroken = true;
  await expect(measure(0, 0)).rejects.toThrow("NOT_CONTROLLER");
  expect(controllers.waiting.size).toBe(0);
  expect([...waitingInTurn]).toEqual([2]);
});
