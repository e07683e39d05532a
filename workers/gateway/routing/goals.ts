/** The goal of a plan or an operation, from the fields of a query or a body. */

import * as v from "valibot";
import type { PlanGoal, RequestedGoal } from "../../../src/controller/api/operations.ts";
import { badRequest } from "../http/kafka-error.ts";
import { areDistinct, int32, listOf } from "./input.ts";

interface GoalFields<Kind> {
  readonly goal: Kind;
  readonly broker_ids?: readonly number[] | undefined;
  readonly topic_name?: string | undefined;
  readonly replication_factor?: number | undefined;
  readonly assignments?:
    | readonly { topic_name: string; partition_id: number; replicas: number[] }[]
    | undefined;
}

const GOAL_OF_FIELD = [
  ["broker_ids", "decommission"],
  ["topic_name", "replication-factor"],
  ["replication_factor", "replication-factor"],
  ["assignments", "assignments"],
] as const;

export const brokerIds = v.pipe(
  listOf(int32, 1000),
  v.minLength(1, "must have at least one broker"),
  v.check((ids) => areDistinct(ids, (id) => id), "must not have duplicate brokers"),
);

/** Throws 400 for a missing field, and for one of another goal: a rebalance that ignored `topic_name` would move all topics. */
export function goalOf(given: GoalFields<PlanGoal["kind"]>): PlanGoal;
export function goalOf(given: GoalFields<RequestedGoal["kind"]>): RequestedGoal;
export function goalOf(given: GoalFields<RequestedGoal["kind"]>): RequestedGoal {
  const {
    goal: kind,
    broker_ids = [],
    topic_name = "",
    replication_factor = 0,
    assignments = [],
  } = given;
  for (const [field, goal] of GOAL_OF_FIELD) {
    const isGiven = given[field] !== undefined;
    if (goal === kind && !isGiven) throw badRequest(`The goal ${kind} requires ${field}.`);
    if (goal !== kind && isGiven) throw badRequest(`Only the goal ${goal} takes ${field}.`);
  }
  switch (kind) {
    case "decommission":
      return { kind, brokerIds: broker_ids };
    case "rebalance":
      return { kind };
    case "replication-factor":
      return { kind, topic: topic_name, replicationFactor: replication_factor };
    case "assignments":
      return {
        kind,
        partitions: assignments.map(
          ({ topic_name: topic, partition_id: partitionIndex, replicas }) => ({
            topic,
            partitionIndex,
            replicas,
          }),
        ),
      };
  }
}
