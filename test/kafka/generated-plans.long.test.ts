/**
 * The copies of the planner beside those of `kafka-reassign-partitions.sh --generate`, which cannot
 * change a replication factor.
 */

import { join } from "node:path";
import { expect, test } from "vitest";
import { runJava } from "../harness/kafka/jvm.ts";
import { fetchRelease, TOOL_VERSION } from "../harness/kafka/releases.ts";
import {
  planOf,
  randomScenario,
  type Scenario,
  SMALL,
  scoreOf,
  sum,
} from "../unit/state/planning/random-clusters.ts";

const PROGRAM = join(import.meta.dirname, "../harness/kafka/java/GenerateAssignments.java");

/** For a decommission, an operator lists the remaining brokers and only the affected topics. */
function inputOf({ brokers, topics, goal }: Scenario): Scenario {
  if (goal.kind !== "decommission") return { brokers, topics, goal };
  const leaves = (id: number) => goal.brokerIds.includes(id);
  return {
    brokers: brokers.filter(({ id }) => !leaves(id)),
    topics: topics.filter(({ partitions }) => partitions.flat().some(leaves)),
    goal,
  };
}

test("on random clusters the planner copies less than half as many replicas as Apache's tool", async () => {
  const scenarios = Array.from({ length: 500 }, (_, seed) => randomScenario(seed, SMALL)).filter(
    ({ goal }) => goal.kind !== "replication-factor",
  );
  const { classpath } = await fetchRelease(TOOL_VERSION);
  const input = JSON.stringify(scenarios.map(inputOf));
  const { stdout, stderr } = await runJava(
    { classpath, command: [PROGRAM] },
    { timeoutMs: 120_000, input },
  );
  const lines = stdout.trim().split("\n");
  expect(lines.length, stderr).toBe(scenarios.length);
  const results = scenarios.map((scenario, i) => ({
    kind: scenario.goal.kind,
    ours: planOf(scenario).copies,
    apache: scoreOf(inputOf(scenario), [{ topicId: "", partitions: JSON.parse(lines[i] ?? "") }])
      .copies,
  }));
  for (const [kind, group] of Map.groupBy(results, (result) => result.kind)) {
    const ours = sum(group.map((result) => result.ours));
    const apache = sum(group.map((result) => result.apache));
    process.stdout.write(`${kind}, ${group.length} clusters: ${ours} copies, Apache ${apache}\n`);
    expect(ours).toBeLessThan(apache / 2);
  }
});
