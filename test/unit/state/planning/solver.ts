/**
 * Finds the optimal replicas for a scenario with HiGHS. The linear program shares no code with the
 * planner, and does not see its plan.
 */

import { createRequire } from "node:module";
import type { Highs } from "highs";
import type { Scenario, Topic } from "./random-clusters.ts";

const highs: Highs = await createRequire(import.meta.url)("highs")();

const WEIGHTS = { racks: 1e8, topics: 1e5, totals: 50 };

interface Program {
  readonly costs: string[];
  readonly rows: string[];
  readonly bounds: string[];
  /** The variables whose sum should be even across groups of one kind. */
  readonly groups: Map<string, { readonly weight: number; readonly members: string[] }>;
}

/** The matrix is that of a network, so the simplex method returns integers. */
export function solve(scenario: Scenario): Topic[] {
  const program: Program = { costs: [], rows: [], bounds: [], groups: new Map() };
  for (const [t, topic] of scenario.topics.entries()) {
    for (const p of topic.partitions.keys()) addPartition(program, scenario, t, p);
  }
  const { costs, rows, bounds, groups } = program;
  for (const [name, { weight, members }] of groups) {
    // The k-th replica in a group forms k - 1 new pairs.
    const units = members.map((_, k) => `${name}_${k}`);
    costs.push(...units.map((unit, k) => `${weight * k} ${unit}`));
    bounds.push(...units.map((unit) => `0 <= ${unit} <= 1`));
    rows.push(`${members.join("\n + ")}\n - ${units.join("\n - ")} = 0`);
  }
  const lines = [
    "Minimize",
    costs.join("\n + "),
    "Subject To",
    ...rows,
    "Bounds",
    ...bounds,
    "End",
  ];
  const solution = highs.solve(lines.join("\n"));
  if (solution.Status !== "Optimal") throw new Error(`HiGHS ended with: ${solution.Status}`);
  const isSet = (name: string): boolean => {
    const value = solution.Columns[name]?.Primal ?? 0;
    if (Math.abs(value - Math.round(value)) > 1e-6) throw new Error(`${name} is ${value}`);
    return value > 0.5;
  };
  const ids = scenario.brokers.map(({ id }) => id);
  return scenario.topics.map(({ topicId, partitions }, t) => ({
    topicId,
    partitions: partitions.map((_, p) => ids.filter((id) => isSet(`x${t}_${p}_${id}`))),
  }));
}

function addPartition(
  program: Program,
  { brokers, topics, goal }: Scenario,
  t: number,
  p: number,
): void {
  const replicas = topics[t]?.partitions[p] ?? [];
  const isResized = goal.kind === "replication-factor" && goal.topicId === topics[t]?.topicId;
  const size = isResized ? goal.replicationFactor : replicas.length;
  const shrinks = size < replicas.length;
  const kept = goal.kind === "rebalance" ? [] : replicas.slice(0, shrinks ? 1 : size);
  const leaving = goal.kind === "decommission" ? goal.brokerIds : [];
  const allowed = brokers.filter(({ id }) =>
    shrinks ? replicas.includes(id) : !leaving.includes(id),
  );
  const variables = allowed.map(({ id, rack }) => {
    const variable = `x${t}_${p}_${id}`;
    program.bounds.push(`${Number(kept.includes(id))} <= ${variable} <= 1`);
    if (!replicas.includes(id)) program.costs.push(variable);
    const weights = {
      [`rack${t}_${p}_${rack}`]: WEIGHTS.racks,
      [`topic${t}_${id}`]: WEIGHTS.topics,
      [`total${id}`]: WEIGHTS.totals,
    };
    for (const [name, weight] of Object.entries(weights)) {
      if (!program.groups.has(name)) program.groups.set(name, { weight, members: [] });
      program.groups.get(name)?.members.push(variable);
    }
    return variable;
  });
  program.rows.push(`${variables.join(" + ")} = ${size}`);
}
