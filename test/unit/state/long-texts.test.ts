/**
 * Names and values of 32 KB, which clients can choose, count towards the work of an event and the
 * size of caches.
 */

import { expect, test } from "vitest";
import { WorkBudget } from "../../../src/base/work-budget.ts";
import { ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import { coveringPatterns } from "../../../src/state/acls/acl-index.ts";
import { decideIncrementalAlterConfigs } from "../../../src/state/configs/decide-incremental-alter-configs.ts";
import { ConfigResource, type MetadataView } from "../../../src/state/model/metadata-view.ts";
import { mutationRate } from "../../../src/state/quotas/mutation-rate.ts";
import { CountedStore } from "../../../src/state/table/counted-store.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { addTopic, clusterState, uuid } from "./cluster-state.ts";
import { countedWork } from "./counted-work.ts";
import { record, type StateUnderTest } from "./records.ts";

const { TOPIC, GROUP, BROKER } = ConfigResource;
const THROTTLED = "leader.replication.throttled.replicas";

/** Returns a function that runs a read on one view, and returns its work. */
function meter(state: StateUnderTest): (read: (view: MetadataView) => unknown) => number {
  const budget = new WorkBudget();
  const view = new MetadataReader(new CountedStore(state.store, budget), state.endOffset - 1);
  return (read) => {
    budget.reset();
    read(view);
    return budget.spent;
  };
}

type Lookup = (view: MetadataView, name: string) => unknown;

const LOOKUPS: [string, Lookup][] = [
  ["ACLs", (view, name) => coveringPatterns(view, ResourceType.TOPIC, name)],
  ["quotas", (view, clientId) => mutationRate(view, { user: "", clientId })],
  ["topics", (view, name) => view.topicByName(name)],
  ["group configs", (view, name) => view.configs(GROUP, name)],
];

function stateWithQuota(): StateUnderTest {
  const state = clusterState([]);
  const entity = [{ entityType: "user", entityName: "alice" }];
  state.apply(record("clientQuota", { entity, key: "producer_byte_rate", value: 1 }));
  return state;
}

test.each(LOOKUPS)("the cache of %s keeps 70 short names, but not 70 long ones", (_, lookUp) => {
  function isFirstKept(length: number): boolean {
    const unitsOf = meter(stateWithQuota());
    const read = (i: number) => unitsOf((view) => lookUp(view, `${i}`.padEnd(length, "x")));
    for (let i = 0; i < 70; i++) read(i);
    return read(0) === 0;
  }
  expect([isFirstKept(249), isFirstKept(32_000)]).toEqual([true, false]);
});

test.each(LOOKUPS)("a lookup of %s counts each kilobyte of the escaped name", (_, lookUp) => {
  const unitsOf = (name: string) => meter(stateWithQuota())((view) => lookUp(view, name));
  expect(unitsOf("!".repeat(30 * 1024)) - unitsOf("!")).toBeCloseTo(90 * 4);
});

test("the cache of configs counts long values, except those of brokers", () => {
  function isFirstKept(resourceType: typeof GROUP | typeof BROKER, length: number): boolean {
    const state = clusterState([]);
    const names = Array.from({ length: 70 }, (_, i) => `${i}`);
    const config = { resourceType, name: "k", value: "v".repeat(length) };
    state.apply(...names.map((resourceName) => record("config", { ...config, resourceName })));
    const unitsOf = meter(state);
    for (const name of names) unitsOf((view) => view.configs(resourceType, name));
    return unitsOf((view) => view.configs(resourceType, "0")) === 0;
  }
  expect(isFirstKept(GROUP, 8000)).toBe(true);
  expect(isFirstKept(GROUP, 32_000)).toBe(false);
  expect(isFirstKept(BROKER, 32_000)).toBe(true);
});

test("an alteration without changes counts the stored values that it validates again", () => {
  function stepsWith(value: string): number {
    const state = clusterState([{ id: 1 }]);
    addTopic(state, { name: "t", topicId: uuid(1) }, { replicas: [1] });
    const topic = { resourceType: TOPIC, resourceName: "t" };
    state.apply(record("config", { ...topic, name: THROTTLED, value }));
    const request = { resources: [{ ...topic, configs: [] }], validateOnly: false };
    const context = { permissions: { authorize: () => true }, forwarded: true };
    const view = new MetadataReader(state.store, state.endOffset - 1);
    return [...decideIncrementalAlterConfigs(request, view, context)].length;
  }
  expect(stepsWith(",".repeat(32_000)) - stepsWith(",")).toBe(1000);
});

test("an alteration counts a requested list, also if it changes nothing", () => {
  function stepsWith(value: string): number {
    const configs = [{ name: THROTTLED, configOperation: 3, value }];
    const resources = [{ resourceType: TOPIC, resourceName: "t", configs }];
    const context = { permissions: { authorize: () => true }, forwarded: true };
    const request = { resources, validateOnly: true };
    return [...decideIncrementalAlterConfigs(request, clusterState([]).view(), context)].length;
  }
  expect(stepsWith(",".repeat(32_000)) - stepsWith(",")).toBe(1000);
});

test.each([
  ["acl-on/2/3/a", true],
  ["broker/0000000001", true],
  ["config/4//a", true],
  ["config/2/t/a", false],
  ["config/32/g/a", false],
  ["broker-page/0000000001/a", false],
  ["topic-name/t", false],
])("the tombstone of %s counts as more than 32 KB of history: %s", (key, isHeavy) => {
  const store = new CountedStore(clusterState([]).store, new WorkBudget());
  store.putAll(100, [{ key, value: null }]);
  expect(store.writtenBytes > 32_768).toBe(isHeavy);
});

test("IncrementalAlterConfigs can pause between the loggers that it refuses", () => {
  const resources = Array(100).fill({ resourceType: 8, resourceName: "1", configs: [] });
  const context = { permissions: { authorize: () => false }, forwarded: true };
  const { units } = countedWork(clusterState([]), (view) =>
    decideIncrementalAlterConfigs({ resources, validateOnly: false }, view, context),
  );
  expect(Math.floor(units / 100)).toBe(1);
});
