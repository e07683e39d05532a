/** Response schemas of plans and operations that move replicas. */

import * as v from "valibot";
import { RISKS } from "../../../src/state/planning/plan.ts";
import { count, ids, int, item, list } from "./common-schemas.ts";

export const PLAN_GOALS = ["decommission", "rebalance", "repair", "replication-factor"] as const;
export const GOALS = [...PLAN_GOALS, "assignments"] as const;

const partition = {
  topic_name: v.pipe(
    v.nullable(v.string()),
    v.description("The operation's topic; null if it has none, or you may not describe it."),
  ),
  partition_id: v.nullable(int),
};
const firstPartitions = v.pipe(
  v.array(v.strictObject(partition)),
  v.description("The first 1,000 of these partitions."),
);
const replicas = { from_replicas: ids, to_replicas: ids };
const blockers = {
  blocked_count: count,
  blockers: v.pipe(
    v.array(v.strictObject({ ...partition, reason: v.string() })),
    v.description("The first of the partitions that cannot move now."),
  ),
};

const KafkaOperation = item("KafkaOperation", {
  operation_id: v.string(),
  goal: v.picklist(GOALS),
  broker_ids: ids,
  is_limited_to_topics: v.pipe(
    v.boolean(),
    v.description(
      "Whether the operation has topics or exclude_topics. Such a decommission can leave replicas on its brokers.",
    ),
  ),
  to_broker_ids: v.pipe(
    ids,
    v.description("The only brokers that may get new replicas; empty without this limit."),
  ),
  accepted_risks: v.pipe(
    v.array(v.string()),
    v.description(
      "The risks that were accepted when the operation started. A move with any other risk " +
        "is blocked.",
    ),
  ),
  topic_name: partition.topic_name,
  replication_factor: v.nullable(int),
  state: v.picklist(["running", "paused", "cancelling", "completed", "cancelled"]),
  pause_reason: v.nullable(v.string()),
  is_stalled: v.pipe(
    v.boolean(),
    v.description("Whether a move has a stall_reason, or all remaining ones are blocked."),
  ),
  principal: v.string(),
  started_timestamp_ms: int,
  ended_timestamp_ms: v.nullable(int),
  rate_bytes_per_second: v.pipe(
    count,
    v.description("The replication throttle for each broker; 0 without a throttle."),
  ),
  max_moves_per_broker: count,
  finished_moves: count,
  remaining_moves: v.pipe(
    v.nullable(count),
    v.description(
      "The number of unfinished moves, including those in progress. Null until the " +
        "controller has a plan.",
    ),
  ),
  moves: v.pipe(
    v.array(
      v.strictObject({
        ...partition,
        ...replicas,
        age_ms: int,
        stall_reason: v.nullable(v.string()),
        slow_reason: v.pipe(
          v.nullable(v.string()),
          v.description(
            "Advice for a move that is older than 10 minutes and has no stall_reason; null for any other.",
          ),
        ),
      }),
    ),
    v.description("The moves in progress."),
  ),
  ...blockers,
  leaving_broker_ids: v.pipe(
    ids,
    v.description(
      "The brokers that get no new replicas, because of this or an earlier decommission.",
    ),
  ),
});

const KafkaReassignmentPlan = list(
  "KafkaReassignmentPlan",
  v.strictObject({ topic_name: v.string(), partition_id: int, ...replicas }),
  {
    move_count: v.pipe(
      count,
      v.description(
        "The number of partitions that would change, including those in topics that you may " +
          "not describe.",
      ),
    ),
    copies: v.pipe(count, v.description("The replicas that brokers have to copy.")),
    copies_lower_bound: v.pipe(
      count,
      v.description(
        "A lower bound on the copies that any equally balanced plan needs. The best possible " +
          "plan may need more.",
      ),
    ),
    rack_violations_before: count,
    rack_violations_after: count,
    brokers: v.array(
      v.strictObject({
        broker_id: int,
        rack: v.nullable(v.string()),
        can_receive_replicas: v.pipe(
          v.boolean(),
          v.description("Whether the plan may give the broker new replicas."),
        ),
        replicas_before: count,
        replicas_after: count,
        preferred_leaders_before: count,
        preferred_leaders_after: count,
      }),
    ),
    ...blockers,
    skipped_count: v.pipe(
      count,
      v.description(
        "The partitions that a rebalance leaves alone, because they have fewer replicas than min.insync.replicas.",
      ),
    ),
    skipped_partitions: firstPartitions,
    risks: v.pipe(
      v.array(
        v.strictObject({
          risk: v.pipe(
            v.picklist(RISKS),
            v.description(
              "The risk's name. To accept the risk, list it in accept when you start the operation.",
            ),
          ),
          message: v.pipe(v.string(), v.description("The harm, and how to avoid it.")),
          partition_count: v.pipe(
            count,
            v.description("The affected partitions; 0 for mixed-racks."),
          ),
          partitions: firstPartitions,
        }),
      ),
      v.description(
        "The harm that the moves would do. The operation starts only if all risks are accepted.",
      ),
    ),
    warnings: v.array(v.string()),
  },
);

export const OPERATION_SCHEMAS = {
  KafkaOperation,
  KafkaOperationList: list("KafkaOperationList", KafkaOperation),
  KafkaReassignmentPlan,
};
