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
  remaining_isr: v.pipe(
    ids,
    v.description(
      "The ISR that would remain without the brokers in broker_ids and absent_brokers.",
    ),
  ),
  min_isr: v.pipe(
    v.nullable(count),
    v.description(
      "The min.insync.replicas that the check applied; null unless you have DESCRIBE_CONFIGS on the topic.",
    ),
  ),
});

const absentBroker = v.strictObject({
  broker_id: int,
  reason: v.picklist(["maintenance", "fenced", "stopping", "silent", "ahead", "stuck"]),
  holder: v.pipe(
    v.nullable(v.string()),
    v.description("The name under which the broker is reserved for maintenance."),
  ),
});

export const RESTART_SCHEMAS = {
  KafkaStopCheck: item("KafkaStopCheck", {
    broker_ids: ids,
    is_ok: v.boolean(),
    offline_partitions: v.pipe(
      count,
      v.description("The number of partitions that would lose their leader."),
    ),
    under_min_isr_partitions: v.pipe(
      count,
      v.description(
        "The number of partitions that would keep a leader, but refuse acks=all, and hide new acks=1 messages from consumers. In __consumer_offsets, they would stop consumer groups.",
      ),
    ),
    unavoidable_partitions: v.pipe(
      count,
      v.description(
        "How many of the affected partitions have too few other replicas, so that waiting does " +
          "not help.",
      ),
    ),
    partitions: v.pipe(
      v.array(partitionAtRisk),
      v.description(
        `The affected partitions in topics that you may describe. Up to ${MAX_NAMED_RISKS} avoidable cases come first, followed by up to ${MAX_NAMED_RISKS} unavoidable cases.`,
      ),
    ),
    reasons: v.pipe(
      v.array(v.string()),
      v.description(
        `Up to ${MAX_STOP_REASONS} reasons why other replicas cannot take over yet, such as a fenced broker or a failed log directory, each with its remedy.`,
      ),
    ),
    absent_brokers: v.pipe(
      v.array(absentBroker),
      v.description("The other brokers that count as stopped."),
    ),
    age_ms: v.pipe(
      count,
      v.description(
        "How old the information behind this check may be, in milliseconds. A more recent " +
          "failure may have gone unnoticed. This is the age of the oldest heartbeat among the " +
          "running brokers, or of the copy under `quorate follow`. It is 0 while an Apache " +
          "controller leads a mixed quorum.",
      ),
    ),
    has_min_isr_default: v.pipe(
      v.boolean(),
      v.description(
        "False if the controller does not know a default for min.insync.replicas, and assumes " +
          "2. It cannot read the brokers' properties files.",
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
            v.description(
              "How many of the out_of_sync_replicas are being added by a reassignment.",
            ),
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
                "The number of replicas with each kind of disk problem. Absent if there are none.",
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
