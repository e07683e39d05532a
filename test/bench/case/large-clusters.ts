import { measureFailures, STAGES, type Stage } from "../failures/measure.ts";
import { QUORUM_STATES, stabilityIn } from "../scenarios/measure.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

const inCluster = (topics: number): string => `${topics.toLocaleString("en")} topics`;

const stageMetric = (stage: Stage, topics: number): string =>
  `${inCluster(topics)}: ${STAGES[stage]}`;

const changesMetric = (topics: number): string =>
  `${inCluster(topics)}: leader changes of the quorum meanwhile`;

const stabilityMetric = (state: string, topics: number): string =>
  `${inCluster(topics)}, ${state}: leader changes`;

const heartbeatMetric = (state: string, topics: number): string =>
  `${inCluster(topics)}, ${state}: longest wait of a heartbeat in ms`;

const MAX_HEARTBEAT_WAIT_MS = 500;

function stabilityRows(state: string, topics: number): RowSpec[] {
  const limit = (metric: string, atMost: number): RowSpec => {
    return { metric, against: null, better: "less", goal: { kind: "limit", atMost } };
  };
  return [
    limit(stabilityMetric(state, topics), 0),
    limit(heartbeatMetric(state, topics), MAX_HEARTBEAT_WAIT_MS),
  ];
}

function stageRows(topics: number): RowSpec[] {
  const stages = (Object.keys(STAGES) as Stage[]).map(
    (stage): RowSpec => ({
      metric: stageMetric(stage, topics),
      against: "apache",
      better: stage === "fail" ? "more" : "less",
      goal: { kind: "times", atLeast: 1 },
    }),
  );
  const goal = { kind: "limit", atMost: 0 } as const;
  return [...stages, { metric: changesMetric(topics), against: null, better: "less", goal }];
}

export const largeClusters: Case = {
  id: "large-clusters",
  title: "the states that cause the most work",
  rows: ({ failures, stability }) => [
    ...failures.flatMap(({ topics }) => stageRows(topics)),
    ...stability.states.flatMap((state) => stabilityRows(state, stability.topics)),
  ],
  async apart(withCluster, { samples, plan, round }) {
    const failed: string[] = [];
    for (const failures of plan.failures) {
      const { topics } = failures;
      await withCluster(async (cluster) => {
        const side = cluster.side.name;
        let changes = 0;
        await measureFailures(cluster, failures, ({ stage, value, failure, leaderChanges }) => {
          const metric = stageMetric(stage, topics);
          changes += leaderChanges;
          if (value === null) failed.push(`${metric}: ${failure}`);
          else samples.add({ case: "large-clusters", metric, side, round, value, unit: "" });
        });
        const metric = changesMetric(topics);
        samples.add({ case: "large-clusters", metric, side, round, value: changes, unit: "" });
      });
    }
    if (failed.length > 0) throw new Error(failed.join("; "));
  },
  async alone(measuring) {
    if (measuring.round > 0) return;
    const failures = await measureStability(measuring);
    if (failures.length > 0) throw new Error(failures.join("; "));
  },
};

/** Returns the states that could not be measured, with the reasons. */
async function measureStability({ samples, plan, round }: Measuring): Promise<string[]> {
  const { states, topics } = plan.stability;
  const failures: string[] = [];
  for (const [name, state] of Object.entries(QUORUM_STATES)) {
    if (!states.includes(name)) continue;
    const metric = stabilityMetric(name, topics);
    const own = { case: "large-clusters", side: "quorate", round } as const;
    await stabilityIn(state, topics).then(
      ({ leaderChanges, longestHeartbeatMs: value }) => {
        samples.add({ ...own, metric, value: leaderChanges, unit: "" });
        samples.add({ ...own, metric: heartbeatMetric(name, topics), value, unit: "ms" });
      },
      (error: Error) => failures.push(`${metric}: ${error.message}`),
    );
  }
  return failures;
}
