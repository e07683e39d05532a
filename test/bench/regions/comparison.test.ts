/** Which restarts count in the benchmark `regions`, and with which leader. */

import { expect, test } from "vitest";
import { FakeControllers } from "../broker-calls/fake-controllers.ts";
import { Recorder } from "../recorder.ts";
import { compare, SMOKE } from "./comparison.ts";
import type { System } from "./system.ts";

const PLAN = { ...SMOKE, restMs: 0, pauseMs: 0, pollMs: 0 };
const CHECKS_UNTIL_HANDOVER = 5;

/** After a restart of the first member, the second one leads for a while. */
function systemOf(side: System["side"], change: Partial<System> = {}): System {
  const leaders: number[] = [];
  return {
    side,
    controllers: new FakeControllers(),
    hasPreference: true,
    settledLeader: async () => leaders.shift() ?? 0,
    async restart(member) {
      if (member === 0) leaders.push(...Array(CHECKS_UNTIL_HANDOVER).fill(1));
    },
    ...change,
  };
}

async function resultOf(...systems: System[]) {
  const recorder = Object.assign(new Recorder(), { progress() {} });
  await compare(systems, PLAN, recorder);
  const counts = recorder.samples.all
    .filter(({ metric }) => metric.startsWith("Restarts"))
    .map(({ side, metric, value }) => `${side}: ${metric}: ${value}`);
  return { counts: counts.sort(), missing: recorder.missing };
}

test("only a system with a preferred leader gets time for its handover", async () => {
  expect(await resultOf(systemOf("quorate"), systemOf("etcd", { hasPreference: false }))).toEqual({
    counts: [
      "etcd: Restarts after which the nearest member leads: 2",
      "etcd: Restarts in all: 3",
      "quorate: Restarts after which the nearest member leads: 3",
      "quorate: Restarts in all: 3",
    ],
    missing: [],
  });
});

test("a system that fails at its last restart gets no figures from the earlier ones", async () => {
  const restart = async (member: number): Promise<void> => {
    if (member === 2) throw new Error("it has exited");
  };
  expect(await resultOf(systemOf("quorate"), systemOf("etcd", { restart }))).toEqual({
    counts: [
      "quorate: Restarts after which the nearest member leads: 3",
      "quorate: Restarts in all: 3",
    ],
    missing: ["etcd, restart of member 3: it has exited"],
  });
});
