/** The goal of a plan or an operation, from the fields of a query or a body. */

import * as v from "valibot";
import {
  MAX_SCOPE_TOPICS,
  type PlanGoal,
  type RequestedGoal,
} from "../../../src/controller/call-data/operations.ts";
import { badRequest } from "../http/kafka-error.ts";
import { areDistinct, int32, listOf, text } from "./input.ts";

interface GoalFields<Kind> {
  readonly goal: Kind;
  readonly broker_ids?: readonly number[] | undefined;
  readonly topics?: readonly string[] | undefined;
  readonly exclude_topics?: readonly string[] | undefined;
  readonly to_broker_ids?: readonly number[] | undefined;
  readonly topic_name?: string | undefined;
  readonly replication_factor?: number | undefined;
  readonly assignments?: readonly AssignmentFields[] | undefined;
}

interface AssignmentFields {
  readonly topic_name: string;
  readonly partition_id: number;
  readonly replicas: number[];
}

const GOAL_OF_FIELD = [
  ["broker_ids", "decommission"],
  ["topic_name", "replication-factor"],
  ["replication_factor", "replication-factor"],
] as const;

const GOALS_OF_SCOPE = [
  ["topics", ["decommission", "rebalance", "repair"]],
  ["exclude_topics", ["decommission", "rebalance", "repair"]],
  ["to_broker_ids", ["decommission", "rebalance", "repair", "replication-factor"]],
] as const;

/** An empty list is refused: as `topics` it could mean all topics or none. */
export const topicNames = v.pipe(
  listOf(text(249), MAX_SCOPE_TOPICS),
  v.minLength(1, "must have at least one topic"),
);

export const brokerIds = v.pipe(
  listOf(int32, 1000),
  v.minLength(1, "must have at least one broker"),
  v.check((ids) => areDistinct(ids, (id) => id), "must not have duplicate brokers"),
);

/**
 * Converts the fields to a goal. Throws 400 if a field is missing or belongs to another goal.
 * Ignoring it would be dangerous: a rebalance that ignored `topic_name` would move all topics.
 */
export function goalOf(given: GoalFields<PlanGoal["kind"]>): PlanGoal;
export function goalOf(given: GoalFields<RequestedGoal["kind"]>): RequestedGoal;
export function goalOf(given: GoalFields<RequestedGoal["kind"]>): RequestedGoal {
  const { goal: kind, broker_ids = [], topic_name = "", replication_factor = 0 } = given;
  for (const [field, goal] of GOAL_OF_FIELD) {
    const isGiven = given[field] !== undefined;
    if (goal === kind && !isGiven) throw badRequest(`The goal ${kind} requires ${field}.`);
    if (goal !== kind && isGiven) throw badRequest(`Only the goal ${goal} takes ${field}.`);
  }
  for (const [field, goals] of GOALS_OF_SCOPE) {
    if (given[field] !== undefined && !goals.some((goal) => goal === kind))
      throw badRequest(`Only the goals ${goals.join(", ")} take ${field}.`);
  }
  const { topics, exclude_topics: excludeTopics, to_broker_ids: toBrokerIds } = given;
  switch (kind) {
    case "decommission":
      return { kind, brokerIds: broker_ids, topics, excludeTopics, toBrokerIds };
    case "rebalance":
    case "repair":
      return { kind, topics, excludeTopics, toBrokerIds };
    case "replication-factor":
      return { kind, topic: topic_name, replicationFactor: replication_factor, toBrokerIds };
    case "assignments":
      if (given.assignments === undefined)
        throw badRequest(`The goal ${kind} requires assignments.`);
      return { kind, partitions: given.assignments.map(assignmentOf) };
  }
}

export function assignmentOf({ topic_name, partition_id, replicas }: AssignmentFields) {
  return { topic: topic_name, partitionIndex: partition_id, replicas };
}
