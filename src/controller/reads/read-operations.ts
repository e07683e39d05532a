/** Reads plans and operations. They name only the topics that the caller may describe. */

import { ErrorCode, type ErrorName, errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import type { InputOf } from "../../limits/call-input.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import { isExtendable } from "../../state/model/operation-state.ts";
import { without } from "../../state/operations/move-steps.ts";
import {
  describeOperation,
  type OperationStatus,
} from "../../state/operations/operation-status.ts";
import type { Goal, Plan } from "../../state/planning/plan.ts";
import { PAGE } from "../api/api.ts";
import {
  PLAN_GOAL,
  type PlanGoal,
  type PlannedMove,
  type PlanSummary,
  type VisibleOperation,
  type VisiblePartition,
} from "../api/operations.ts";
import type { VisiblePage } from "../api/read-result.ts";
import { onTopic } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage } from "./paging.ts";
import { metadataRead, type ReadContext } from "./read-entry.ts";
import { describeCluster } from "./read-permissions.ts";

const PLAN_READ = { goal: PLAN_GOAL, page: PAGE };

type PlanResult =
  /** The read has to be repeated at the same offset: at once, or later if another plan is being computed. */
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

/** Refuses an unknown topic. A decommission includes the brokers of the one that it would extend. */
export function resolvedGoal(view: MetadataView, goal: PlanGoal): Goal | Refusal {
  const last = view.operation();
  if (goal.kind === "decommission" && goal.brokerIds.length > 0 && isExtendable(last))
    return { ...goal, brokerIds: [...last.brokerIds, ...without(goal.brokerIds, last.brokerIds)] };
  if (goal.kind !== "replication-factor") return goal;
  const { kind, topic, replicationFactor } = goal;
  const topicId = view.topicByName(topic)?.topicId;
  if (topicId !== undefined) return { kind, topicId, replicationFactor };
  return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${topic} does not exist.`);
}

function* readPlan(
  view: MetadataView,
  read: InputOf<typeof PLAN_READ>,
  { caller, plans, nowMs }: ReadContext,
): Steps<PlanResult> {
  const { page } = read;
  const goal = resolvedGoal(view, read.goal);
  const plan =
    goal instanceof Refusal
      ? goal
      : yield* plans.get(view, goal, { principal: caller.principal, nowMs });
  if (typeof plan === "string") return { progress: plan };
  if (plan instanceof Refusal)
    return { progress: "refused", error: errorName(plan.errorCode), message: plan.message };
  const { moveAt: _, blocked, ...numbers } = plan;
  const blockers = yield* mapSteps(blocked, ({ topicName: topic, partitionIndex, message }) => ({
    ...visiblePartition({ topic, partitionIndex }, caller),
    reason: message,
  }));
  const { items: moves, ...position } = yield* takeVisiblePage(movesAfter(view, plan, page.after), {
    limit: page.limit,
    positionOf: ({ topic, partitionIndex }: PlannedMove) => [topic, partitionIndex],
    isVisible: ({ topic }) => mayDescribe(caller, topic),
  });
  return { progress: "done", summary: { ...numbers, blockers }, moves, ...position };
}

function* movesAfter(view: MetadataView, plan: Plan, after: string | null): Iterable<PlannedMove> {
  const first = after === null ? 0 : indexAfter(view, plan, new PositionReader(after));
  for (let index = first; index < plan.moveCount; index++) yield namedMove(view, plan, index);
}

/** A position is a partition rather than an index, which would reveal where the hidden topics are. */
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

/** Does not log denials: the caller has not requested these topics. */
function mayDescribe(caller: Caller, topic: string | null): boolean {
  return topic !== null && caller.authorize(onTopic(AclOperation.DESCRIBE, topic), { quiet: true });
}
