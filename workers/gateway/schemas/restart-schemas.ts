/** Response schemas of the stop check and of the replica counts. */

import * as v from "valibot";
import { MAX_NAMED_RISKS } from "../../../src/controller/call-data/read-result.ts";
import { MAX_STOP_REASONS } from "../../../src/state/brokers/stop-check.ts";
import { count, ids, int, item } from "./common-schemas.ts";

const partitionAtRisk = v.strictObject({
  topic_name: v.string(),
  partition_id: int,
  effect: v.picklist(["offline", "under_min_isr"]),
  is_unavoidable: v.boolean(),
  replica_ids: ids,
  isr: ids,
  remaining_isr: v.pipe(ids, v.description("The ISR without the checked and the absent brokers.")),
  min_isr: v.pipe(v.nullable(count), v.description("Null without DESCRIBE_CONFIGS on the topic.")),
});

const absentBroker = v.strictObject({
  broker_id: int,
  reason: v.picklist(["maintenance", "fenced", "stopping", "silent", "ahead", "stuck"]),
  holder: v.pipe(v.nullable(v.string()), v.description("Of its maintenance.")),
});

export const RESTART_SCHEMAS = {
  KafkaStopCheck: item("KafkaStopCheck", {
    broker_ids: ids,
    is_ok: v.boolean(),
    offline_partitions: v.pipe(count, v.description("Those that would lose their leader.")),
    under_min_isr_partitions: v.pipe(
      count,
      v.description("Those that would keep a leader, but refuse acks=all."),
    ),
    unavoidable_partitions: v.pipe(
      count,
      v.description(
        "Those of both kinds that have too few other replicas, so that waiting does not help.",
      ),
    ),
    partitions: v.pipe(
      v.array(partitionAtRisk),
      v.description(
        `Of topics that the caller may describe: at most ${MAX_NAMED_RISKS} avoidable ones, then as many unavoidable ones.`,
      ),
    ),
    reasons: v.pipe(
      v.array(v.string()),
      v.description(
        `Why the other replicas of the avoidable partitions do not count, such as a fenced broker or a failed log directory, with the remedies. At most ${MAX_STOP_REASONS}.`,
      ),
    ),
    absent_brokers: v.pipe(
      v.array(absentBroker),
      v.description("The other brokers that count as stopped."),
    ),
    age_ms: v.pipe(
      count,
      v.description(
        "The age of the oldest heartbeat of the brokers that count as running, or of the copy of `quorate follow`. A more recent failure may be unknown. 0 if the leader of a mixed quorum is an Apache controller.",
      ),
    ),
    has_min_isr_default: v.pipe(
      v.boolean(),
      v.description(
        "False if the controller knows no min.insync.replicas for all topics, and assumes 1. It cannot read the files of brokers.",
      ),
    ),
  }),
  KafkaReplicaCounts: item("KafkaReplicaCounts", {
    brokers: v.pipe(
      v.array(
        v.strictObject({
          broker_id: int,
          rack: v.nullable(v.string()),
          replicas: count,
          leaders: count,
          preferred_leaders: count,
          out_of_sync_replicas: count,
          copying_replicas: v.pipe(
            count,
            v.description("Those of out_of_sync_replicas that a reassignment is adding."),
          ),
          disk_problems: v.optional(
            v.pipe(
              v.strictObject({
                failed: v.pipe(
                  count,
                  v.description(
                    "The replicas in a directory that the broker has reported as offline.",
                  ),
                ),
                missing: v.pipe(
                  count,
                  v.description("The replicas in a directory that the broker has not registered."),
                ),
                emptied: v.pipe(
                  count,
                  v.description("The replicas that were created anew, and have not caught up."),
                ),
              }),
              v.description(
                "The numbers of replicas with each of the disk_problems of a partition. Absent if there are none.",
              ),
            ),
          ),
        }),
      ),
      v.description("The registered brokers, by id."),
    ),
    rack_violations: v.pipe(
      count,
      v.description("The partitions whose replicas could be spread more evenly over the racks."),
    ),
  }),
};
