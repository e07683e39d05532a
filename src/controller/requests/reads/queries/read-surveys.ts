/**
 * Surveys are reads that visit many partitions, for example to count each broker's replicas. Each
 * call covers only part of them, and the gateway adds up the results, so that other reads can run
 * in between.
 */

import * as v from "valibot";
import { SeededMap } from "../../../../base/seeded-keys.ts";
import { isPause, type Pause, type Steps } from "../../../../base/steps.ts";
import { int32, listOf, shortText } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { knownMinIsrDefault } from "../../../../state/brokers/leader-min-isr.ts";
import { absentBrokers, StopCheck } from "../../../../state/brokers/stop-check.ts";
import type {
  MetadataView,
  PartitionAt,
  PartitionPosition,
} from "../../../../state/model/metadata-view.ts";
import { MinIsr, searchIncompleteIsrs } from "../../../../state/partitions/min-isr.ts";
import { searchPartitions } from "../../../../state/partitions/partition-steps.ts";
import { diskProblemOf } from "../../../../state/partitions/replica-problems.ts";
import { finalReplicas, RackRule } from "../../../../state/planning/rack-spread.ts";
import {
  MAX_NAMED_RISKS,
  type NamedRisk,
  type ReplicaCounts,
} from "../../../call-data/read-result.ts";
import { onTopic } from "../../authorization/authorization.ts";
import type { MinIsrPart } from "./min-isr-gauge.ts";
import { partitionPosition, positionText } from "./page-position.ts";
import { metadataRead } from "./read-entry.ts";
import { visibilityById } from "./read-lists.ts";
import { describeCluster } from "./read-permissions.ts";

/** Small, because a client that accepts partial counts waits only for this part. */
const PARTITIONS_IN_FIRST_PART = 1000;
const PARTITIONS_PER_PART = 10_000;

/** The `next` of the previous part; null for the first. */
const FROM = v.nullable(shortText);

type Search = (from?: PartitionPosition) => Iterable<PartitionAt | Pause>;

export const surveyReads = {
  "min-isr-counts": metadataRead({
    input: { from: FROM },
    permission: describeCluster,
    run: (view, { from }, { minIsrGauge }) =>
      minIsrGauge.surveying(view, from, () => countingMinIsr(view, from)),
  }),
  /**
   * A null id stands for all brokers. With a broker id, only the counts of that broker are
   * complete.
   */
  "replica-counts": metadataRead({
    input: { brokerId: v.nullable(int32), from: FROM },
    permission: describeCluster,
    *run(view, read) {
      const byId = new SeededMap<number, ReplicaCounts>();
      const racks = new RackRule(view);
      let rackViolations = 0;
      const brokerIds = read.brokerId === null ? null : [read.brokerId];
      const search: Search = (position) => searchPartitions(view, brokerIds, position);
      const next = yield* visitingPart(read.from, search, ({ partition }) => {
        if (racks.isViolation(finalReplicas(partition))) rackViolations += 1;
        for (const brokerId of partition.replicas) {
          const counts: ReplicaCounts = byId.get(brokerId) ?? {
            brokerId,
            replicas: 0,
            leaders: 0,
            preferredLeaders: 0,
            outOfSyncReplicas: 0,
            copyingReplicas: 0,
          };
          if (counts.replicas === 0) byId.set(brokerId, counts);
          counts.replicas += 1;
          counts.leaders += Number(brokerId === partition.leader);
          counts.preferredLeaders += Number(brokerId === partition.replicas[0]);
          const isCopying =
            partition.addingReplicas.includes(brokerId) && !partition.isr.includes(brokerId);
          counts.copyingReplicas += Number(isCopying);
          counts.outOfSyncReplicas += Number(!partition.isr.includes(brokerId));
          const problem = diskProblemOf(view, partition, brokerId);
          if (problem === null) continue;
          counts.diskProblems ??= {};
          counts.diskProblems[problem] = (counts.diskProblems[problem] ?? 0) + 1;
        }
      });
      return { brokers: [...byId.values()], rackViolations, next };
    },
  }),
  /**
   * The first read in checking whether brokers can be stopped safely. It needs the sessions, which
   * only the active controller has. Any controller can serve the "stop-risks" reads that follow.
   */
  "absent-brokers": metadataRead({
    input: {},
    permission: describeCluster,
    run(view, _, { sessions, nowMs, aheadIds }) {
      const absent = absentBrokers(view, {
        aheadIds: aheadIds(),
        isOverdue: (broker) => sessions?.isOverdue(broker, nowMs) ?? false,
        isStuck: (broker) => sessions?.isStuck(broker, nowMs) ?? false,
      });
      const absentIds = absent.map(({ brokerId }) => brokerId);
      const running = view.brokers().filter(({ brokerId }) => !absentIds.includes(brokerId));
      const agesMs = running.map((broker) => sessions?.maxHeartbeatAgeMs(broker, nowMs) ?? 0);
      return {
        absent,
        /** The age of the oldest heartbeat among the running brokers. 0 unless we are active. */
        heartbeatAgeMs: Math.ceil(Math.max(0, ...agesMs)),
        /**
         * False if we know no default min.insync.replicas, so that each broker's own file decides.
         */
        hasMinIsrDefault: knownMinIsrDefault(view) !== null,
      };
    },
  }),
  /** `counts` includes the partitions that the caller may not see. */
  "stop-risks": metadataRead({
    input: {
      brokerIds: listOf(int32),
      absentIds: listOf(int32),
      aheadIds: v.optional(listOf(int32)),
      stuckIds: v.optional(listOf(int32)),
      from: FROM,
    },
    permission: describeCluster,
    *run(view, { brokerIds, absentIds, aheadIds = [], stuckIds = [], from }, { caller }) {
      const permission = (operation: number) =>
        visibilityById(view, {
          isVisible: (topic) => caller.authorize(onTopic(operation, topic), { quiet: true }),
        });
      const mayDescribe = permission(AclOperation.DESCRIBE);
      const mayDescribeConfigs = permission(AclOperation.DESCRIBE_CONFIGS);
      const check = new StopCheck(view, brokerIds, { absentIds, aheadIds, stuckIds });
      const avoidable: NamedRisk[] = [];
      const unavoidable: NamedRisk[] = [];
      const search: Search = (position) => searchPartitions(view, brokerIds, position);
      const next = yield* visitingPart(from, search, (at) => {
        const { topicId, partitionIndex: index, partition } = at;
        const risk = check.examine(at);
        const named = risk?.isUnavoidable ? unavoidable : avoidable;
        if (risk === null || named.length === MAX_NAMED_RISKS || !mayDescribe(topicId)) return;
        const minIsr = mayDescribeConfigs(topicId) ? risk.minIsr : null;
        named.push({
          ...risk,
          minIsr,
          topic: view.topicById(topicId)?.name ?? "",
          index,
          partition,
        });
      });
      return {
        counts: check.counts,
        risks: [...avoidable, ...unavoidable],
        reasons: [...check.reasons],
        next,
      };
    },
  }),
};

function* countingMinIsr(view: MetadataView, from: string | null): Steps<MinIsrPart> {
  const minIsr = new MinIsr(view);
  const counts = { "at-min-isr": 0, "under-min-isr": 0 };
  const search: Search = (position) => searchIncompleteIsrs(view, position);
  const next = yield* visitingPart(from, search, (at) => {
    const state = minIsr.stateOf(at);
    if (state !== null) counts[state] += 1;
  });
  return { counts, next };
}

/**
 * Visits the partitions of one part. Returns where the next part begins; null after the last one.
 */
function* visitingPart(
  from: string | null,
  search: Search,
  visit: (at: PartitionAt) => void,
): Steps<string | null> {
  let remaining = from === null ? PARTITIONS_IN_FIRST_PART : PARTITIONS_PER_PART;
  for (const at of search(from === null ? undefined : partitionPosition(from))) {
    yield;
    if (isPause(at)) continue;
    if (remaining === 0) return positionText([at.topicId, at.partitionIndex]);
    remaining -= 1;
    visit(at);
  }
  return null;
}
