/** Reads plans and operations. They name only the topics that the caller may describe. */

import { ErrorCode, type ErrorName, errorName } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { mapSteps, type Steps } from "../../../../base/steps.ts";
import type { InputOf } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import { extendedGoal } from "../../../../state/operations/extension.ts";
import {
  describeOperation,
  type OperationStatus,
} from "../../../../state/operations/operation-status.ts";
import { namingPartition } from "../../../../state/planning/check-goal.ts";
import type { Goal, Plan } from "../../../../state/planning/plan.ts";
import { PAGE } from "../../../call-data/api.ts";
import {
  PLAN_GOAL,
  type PlanGoal,
  type PlannedMove,
  type PlanSummary,
  type VisibleOperation,
  type VisiblePartition,
} from "../../../call-data/operations.ts";
import type { VisiblePage } from "../../../call-data/read-result.ts";
import { onTopic } from "../../authorization/authorization.ts";
import type { Caller } from "../../authorization/caller.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage } from "./paging.ts";
import { metadataRead, type ReadContext } from "./read-entry.ts";
import { describeCluster } from "./read-permissions.ts";

const PLAN_READ = { goal: PLAN_GOAL, page: PAGE };

type PlanResult =
  /**
   * The gateway must repeat the read at the same offset: at once for "computing", or after a pause
   * for "waiting", when another plan is being computed.
   */
  | { readonly progress: "computing" | "waiting" }
  | { readonly progress: "refused"; readonly error: ErrorName; readonly message: string | null }
  | ({
      readonly progress: "done";
      readonly summary: PlanSummary;
      readonly moves: readonly PlannedMove[];
    } & VisiblePage);

export const operationReads = {
  plan: metadataRead({
    input: PLAN_READ,
    permission: describeCluster,
    revealedTopic: ({ goal }) => (goal.kind === "replication-factor" ? goal.topic : null),
    run: readPlan,
  }),
  /** The current operation, or else the last one; null before the first. */
  operation: metadataRead({
    input: {},
    permission: describeCluster,
    run(view, _, { caller, timeMs }) {
      const status = describeOperation(view, timeMs);
      return { operation: status && visibleOperation(status, caller) };
    },
  }),
};

/**
 * Turns a client's goal into the planner's. Refuses unknown topics, and treats a topic in the scope
 * as unknown if the caller may not describe it. A decommission is merged with the running
 * decommission that it would extend.
 */
export function* resolvingTopics(
  view: MetadataView,
  goal: PlanGoal,
  caller: Caller,
): Steps<Goal | Refusal> {
  const unknown = (topic: string) =>
    new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, `Topic ${topic} does not exist.`);
  if (goal.kind === "replication-factor") {
    const { topic, ...rest } = goal;
    const topicId = view.topicByName(topic)?.topicId;
    return topicId === undefined ? unknown(topic) : { ...rest, topicId };
  }
  for (const topic of [...(goal.topics ?? []), ...(goal.excludeTopics ?? [])]) {
    if (!mayDescribe(caller, topic) || view.topicByName(topic) === null) return unknown(topic);
    yield;
  }
  return goal.kind === "decommission" ? extendedGoal(view.operation(), goal) : goal;
}

function* readPlan(
  view: MetadataView,
  read: InputOf<typeof PLAN_READ>,
  { caller, plans, nowMs }: ReadContext,
): Steps<PlanResult> {
  const { page } = read;
  const goal = yield* resolvingTopics(view, read.goal, caller);
  const plan =
    goal instanceof Refusal
      ? goal
      : yield* plans.get(view, goal, { principal: caller.principal, nowMs });
  if (typeof plan === "string") return { progress: plan };
  if (plan instanceof Refusal) {
    const { errorCode, message } = namingPartition(plan, (topic) => mayDescribe(caller, topic));
    return { progress: "refused", error: errorName(errorCode), message };
  }
  const { moveAt: _, blocked, ...numbers } = plan;
  const blockers = yield* mapSteps(blocked, ({ topicName: topic, partitionIndex, message }) => ({
    ...visiblePartition({ topic, partitionIndex }, caller),
    reason: message,
  }));
  const visible = (all: readonly VisiblePartition[]) =>
    mapSteps(all, (one) => visiblePartition(one, caller));
  const skipped = yield* visible(plan.skipped);
  const risks = [];
  for (const risk of plan.risks)
    risks.push({ ...risk, partitions: yield* visible(risk.partitions) });
  const { items: moves, ...position } = yield* takeVisiblePage(movesAfter(view, plan, page.after), {
    limit: page.limit,
    positionOf: ({ topic, partitionIndex }: PlannedMove) => [topic, partitionIndex],
    isVisible: ({ topic }) => mayDescribe(caller, topic),
  });
  return {
    progress: "done",
    summary: { ...numbers, blockers, skipped, risks },
    moves,
    ...position,
  };
}

function* movesAfter(view: MetadataView, plan: Plan, after: string | null): Iterable<PlannedMove> {
  const first = after === null ? 0 : indexAfter(view, plan, new PositionReader(after));
  for (let index = first; index < plan.moveCount; index++) yield namedMove(view, plan, index);
}

/**
 * Finds where the next page starts. Positions name a partition, because an index into the plan
 * would reveal where the hidden topics are.
 */
function indexAfter(view: MetadataView, plan: Plan, position: PositionReader): number {
  const lastTopic = position.text();
  const lastIndex = position.number();
  let low = 0;
  let high = plan.moveCount;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const { topic, partitionIndex } = namedMove(view, plan, middle);
    const isAfter = topic === lastTopic ? partitionIndex > lastIndex : topic > lastTopic;
    if (isAfter) high = middle;
    else low = middle + 1;
  }
  return low;
}

function namedMove(view: MetadataView, plan: Plan, index: number): PlannedMove {
  const { topicId, partitionIndex, from, to } = plan.moveAt(index);
  return { topic: view.topicById(topicId)?.name ?? "", partitionIndex, from, to };
}

export function visibleOperation(status: OperationStatus, caller: Caller): VisibleOperation {
  return {
    ...status,
    topic: mayDescribe(caller, status.topic) ? status.topic : null,
    moves: status.moves.map((move) => ({ ...move, ...visiblePartition(move, caller) })),
    blockers: status.blockers.map((blocker) => ({
      ...blocker,
      ...visiblePartition(blocker, caller),
    })),
  };
}

function visiblePartition(
  { topic, partitionIndex }: VisiblePartition,
  caller: Caller,
): VisiblePartition {
  return mayDescribe(caller, topic)
    ? { topic, partitionIndex }
    : { topic: null, partitionIndex: null };
}

/** Logs no denial, because we are only deciding what to show. */
export function mayDescribe(caller: Caller, topic: string | null): boolean {
  return topic !== null && caller.authorize(onTopic(AclOperation.DESCRIBE, topic), { quiet: true });
}
