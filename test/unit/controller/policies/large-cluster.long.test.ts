/** Policies keep each event within its work budget in a cluster of 100,000 topics. */

import { beforeAll, expect, test } from "vitest";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import type { TopicPolicy } from "../../../../src/state/model/topic-policy.ts";
import { MAX_POLICIES } from "../../../../src/state/policies/decide-policy-change.ts";
import { LargeCluster, topicName } from "../../../harness/controller/large-cluster.ts";

const TOPICS = 100_000;
const TIMEOUT_MS = 600_000;
/** The work of the step with which the budget is exceeded, and of the rows of one batch. */
const MAX_EXCESS = 1500;

let cluster: LargeCluster;

function setPolicy(name: string, rules: Partial<TopicPolicy>) {
  const all = { patternType: "PREFIXED", pattern: "", action: "block" } as const;
  const policy = {
    name,
    ...all,
    deletionProtection: false,
    bounds: [],
    namePrefixes: [],
    ...rules,
  };
  return cluster.api({ kind: "change-policy", sender: null, change: { what: "set", policy } });
}

const atMost = (name: string, max: number) => ({ name, min: null, max: `${max}`, allowed: [] });

/** Returns the number of events. */
function bounded(run: () => void): number {
  cluster.finish();
  const { work, events } = cluster.measure(run);
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_EXCESS);
  return events;
}

function create(...names: string[]): number[] {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 3 }));
  const response = cluster.call("createTopics", { topics, timeoutMs: 60_000 });
  return response.topics.map(({ errorCode }) => errorCode);
}

function setRetention(resourceType: number, names: readonly string[], value: string) {
  const name = resourceType === ConfigResource.TOPIC ? "retention.ms" : "log.retention.ms";
  const configs = [{ name, configOperation: 0, value }];
  const resources = names.map((resourceName) => ({ resourceType, resourceName, configs }));
  return cluster.call("incrementalAlterConfigs", { resources }).responses;
}

beforeAll(() => {
  const properties = { "broker.session.timeout.ms": "100000000" };
  cluster = new LargeCluster({ brokers: 3, properties });
  cluster.create(TOPICS, 1);
  for (let first = 0; first < TOPICS; first += 5000) {
    const names = Array.from({ length: 5000 }, (_, index) => topicName(first + index));
    setRetention(ConfigResource.TOPIC, names, "9000");
  }
}, TIMEOUT_MS);

test(
  "a total is counted once, in steps, and a request with 3,000 topics stops exactly at it",
  () => {
    setPolicy("total", { bounds: [atMost("max_topics", TOPICS + 2002)] });
    const counting = bounded(() => expect(create("first")).toEqual([0]));
    expect(counting).toBeGreaterThan(50);
    expect(bounded(() => expect(create("second")).toEqual([0]))).toBeLessThan(5);
    const names = Array.from({ length: 3000 }, (_, index) => `z-${index}`);
    const expected = [...Array(2000).fill(0), ...Array(1000).fill(44)];
    bounded(() => expect(create(...names)).toEqual(expected));
    cluster.restart();
    cluster.finish();
    bounded(() => expect(create("third")).toEqual([44]));
  },
  TIMEOUT_MS,
);

test(
  "a lower default is compared with every protected topic, within the limit of one request",
  () => {
    const lower = (value: string) => setRetention(ConfigResource.BROKER, [""], value);
    setPolicy("keep", { pattern: "topic", deletionProtection: true });
    bounded(() => expect(lower("5")).toMatchObject([{ errorCode: 0 }]));
    setPolicy("keep-z", { pattern: "z", deletionProtection: true });
    const errorMessage = expect.stringContaining("Policy keep-z protects topic z-0:");
    bounded(() => expect(lower("4")).toMatchObject([{ errorMessage }]));
  },
  TIMEOUT_MS,
);

test(
  "the parts of a check find every violation",
  () => {
    setPolicy("short", { bounds: [atMost("retention.ms", 8000), atMost("replication_factor", 3)] });
    let count = 0;
    bounded(() => {
      let from: string | null = null;
      do {
        const reply = cluster.read({ what: "policy-violations", policyName: null, from });
        if (reply.kind !== "result" || reply.result.what !== "policy-violations")
          throw new Error(reply.kind);
        count += reply.result.violationCount;
        from = reply.result.next;
      } while (from !== null);
    });
    expect(count).toBe(TOPICS);
  },
  TIMEOUT_MS,
);

test(
  "the largest number of policies applies within the budget, and one more is refused",
  () => {
    const rules = { action: "warn", bounds: [atMost("segment.ms", 5)] } as const;
    for (let index = 4; index < MAX_POLICIES; index++) setPolicy(`many-${index}`, rules);
    expect(setPolicy("excess", rules)).toMatchObject({ error: "POLICY_VIOLATION" });
    setPolicy("total", { bounds: [atMost("max_topics", 2 * TOPICS)] });
    bounded(() => expect(create("a", "b", "c")).toEqual([0, 0, 0]));
  },
  TIMEOUT_MS,
);
