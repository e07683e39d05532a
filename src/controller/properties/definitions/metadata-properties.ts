/** The properties that concern brokers, topics, and the log and snapshots of the metadata. */

import type { Definitions } from "./definition.ts";

export const CLUSTER_PROPERTIES = {
  "broker.session.timeout.ms": {
    byDefault: 9000,
    min: 100,
    doc: "Time without a heartbeat after which a broker is fenced.",
  },
  "quorate.broker.disconnect.grace.ms": {
    byDefault: 500,
    min: 0,
    doc: "Time after which a broker that has closed its connections, and has opened no new one, is [fenced early](../operating/broker-failures.md#a-crashed-broker). With 0 it keeps its session, as in Kafka.",
  },
  "quorate.broker.silence.hold.ms": {
    byDefault: 0,
    min: 0,
    note: "on Cloudflare: `900000`",
    doc: "How long brokers stay unfenced beyond their sessions when [all of them have fallen silent together](../operating/broker-failures.md#all-brokers-silent). With 0 they are fenced as in Kafka.",
  },
  "num.partitions": {
    byDefault: 1,
    min: 1,
    doc: "The number of partitions that -1 stands for in CreateTopics.",
  },
  "default.replication.factor": {
    byDefault: 1,
    min: Number.NEGATIVE_INFINITY,
    doc: "The replication factor that -1 stands for in CreateTopics. With 0 or less, such requests fail.",
  },
  "delete.topic.enable": {
    byDefault: true,
    doc: "Whether topics can be deleted.",
  },
  "quorate.voters.fixed": {
    byDefault: false,
    doc: "Whether requests to add, remove or move a voter are refused. Always true under `quorate start` without `--processes`.",
  },
  "auto.leader.rebalance.enable": {
    byDefault: true,
    doc: "Whether leadership periodically returns to the preferred replica.",
  },
  "leader.imbalance.check.interval.seconds": {
    byDefault: 300,
    min: 1,
    doc: "Interval of the check of `auto.leader.rebalance.enable`.",
  },
  "unclean.leader.election.interval.ms": {
    byDefault: 300_000,
    min: 1,
    doc: "Interval of the check for leaderless partitions whose topic allows unclean elections.",
  },
  "metadata.max.idle.interval.ms": {
    byDefault: 0,
    min: 0,
    note: "Kafka: `500`",
    doc: "Interval at which an idle controller writes a NoOpRecord. 0 disables it: brokers learn of every commit at once.",
  },
  "remote.log.storage.system.enable": {
    byDefault: false,
    doc: "Set it if the brokers have tiered storage. Otherwise the configs of topics with `remote.storage.enable=true` are refused.",
  },
  "quorate.broker.truncation.enable": {
    byDefault: false,
    doc: "Whether [a broker that is ahead](../operating/snapshots.md#brokers) of the quorum is told to truncate its metadata, as in Kafka.",
  },
} as const satisfies Definitions;

export const SNAPSHOT_PROPERTIES = {
  "metadata.log.max.record.bytes.between.snapshots": {
    byDefault: 20_971_520,
    min: 1,
    doc: "A snapshot is written when the log has grown by this size.",
  },
  "metadata.log.max.snapshot.interval.ms": {
    byDefault: 3_600_000,
    min: 0,
    doc: "The first change after this time causes a snapshot; `0` for never.",
  },
  "metadata.max.retention.bytes": {
    byDefault: 104_857_600,
    min: Number.NEGATIVE_INFINITY,
    doc: "Limit for the log and all snapshots together; `-1` for none.",
  },
  "metadata.max.retention.ms": {
    byDefault: 604_800_000,
    min: Number.NEGATIVE_INFINITY,
    doc: "Limit for the age of the last record in the oldest snapshot, or else of the first record of the log; `-1` for none.",
  },
  "quorate.history.records": {
    byDefault: 250_000,
    min: Number.NEGATIVE_INFINITY,
    doc: "Reads with `at_offset` reach at least this many records back, unless these have changed more than 1 GiB of rows, or deleted more than about 15,000 ACLs, quotas, SCRAM credentials or broker configs; `-1` for no limit.",
  },
  "quorate.cleaning.interval.ms": {
    byDefault: 60_000,
    min: 10,
    doc: "Time between two checks of the limits on retention and history.",
  },
  "quorate.verify.interval.ms": {
    byDefault: 86_400_000,
    min: 0,
    doc: "Time between two [scrubs and comparisons of the state](../operating/faults.md#verify-the-stored-data); `0` switches off these and the one after a start.",
  },
} as const satisfies Definitions;
