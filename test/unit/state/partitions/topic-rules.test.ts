/** The rules for changing a partition come from its own topic, and from all its conditions. */

import { expect, test } from "vitest";
import { clearingElrsFirst } from "../../../../src/state/partitions/clear-elrs.ts";
import { MinIsr } from "../../../../src/state/partitions/min-isr.ts";
import { TopicRuleCache } from "../../../../src/state/partitions/topic-rules.ts";
import { addTopic, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const MIN_ISR = "min.insync.replicas";
const UNCLEAN = "unclean.leader.election.enable";

test("a topic never gets the cached rules of another topic, in any order", () => {
  const state = clusterState([]);
  state.apply(record("config", { resourceType: 4, resourceName: "", name: MIN_ISR, value: "2" }));
  const topics = [
    { replicas: [1, 2, 3], configs: {}, minimum: 2 },
    { replicas: [1], configs: {}, minimum: 2 },
    { replicas: [1, 2, 3], configs: { [MIN_ISR]: "3" }, minimum: 3 },
    { replicas: [1, 2, 3], configs: { [UNCLEAN]: "true" }, minimum: 2 },
  ].map((one, i) => ({ ...one, name: `t${i}`, topicId: uuid(i + 1) }));
  for (const topic of topics) addTopic(state, topic, { replicas: topic.replicas });
  const view = state.view();
  for (const first of topics) {
    const [rules, minIsr] = [new TopicRuleCache(view), new MinIsr(view)];
    for (const { topicId, configs, minimum } of [first, ...topics]) {
      const partition = view.partition(topicId, 0)!;
      expect(minIsr.of({ topicId, partition })).toBe(Math.min(minimum, partition.replicas.length));
      expect(rules.changeRules(topicId, partition)).toMatchObject({
        minInsyncReplicas: minimum,
        mode: UNCLEAN in configs ? "unclean" : "online",
        veto: { isUncleanEnabled: UNCLEAN in configs },
      });
    }
  }
});

test.each([1, 20])(
  "a returning broker with %i directories cannot lead from a failed one",
  (length) => {
    const logDirs = Array.from({ length }, (_, i) => uuid(10 + i));
    const state = clusterState([{ id: 1, fenced: true, logDirs }]);
    const partitions = [uuid(10), dirOf(1)].map((dir) => ({ replicas: [1], directories: [dir] }));
    addTopic(state, { name: "t", topicId: uuid(1) }, ...partitions);
    const rules = new TopicRuleCache(state.view());
    const canLead = (assumedActive: number) =>
      Array.from(state.view().partitions(uuid(1)), ({ topicId, partition }) =>
        rules.changeRules(topicId, partition, { assumedActive }).isAcceptable(1),
      );
    expect(canLead(1)).toEqual([true, false]);
    expect(canLead(2)).toEqual([false, false]);
  },
);

test("clearing the ELRs of one topic does not clear those of the others", () => {
  const state = clusterState([], { elr: true });
  const partition = { replicas: [1, 2], isr: [1], eligibleLeaderReplicas: [2] };
  for (let n = 1; n <= 100; n++) addTopic(state, { name: `t${n}`, topicId: uuid(n) }, partition);
  const clearedFirst = (topicName: string) => {
    const decision = { records: [record("clearElr", { topicName })], atomic: true, response: null };
    return [...clearingElrsFirst(state.view(), decision)].flat().length;
  };
  expect(["t1", ""].map(clearedFirst)).toEqual([0, 100]);
});
