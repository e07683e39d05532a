/** The properties that concern brokers, topics, and the log and snapshots of the metadata. */

import type { Definitions } from "./definition.ts";

export const CLUSTER_PROPERTIES = {
  "broker.session.timeout.ms": {
    byDefault: 9000,
    min: 100,
    doc: "Time without a heartbeat after which a broker is fenced.",
  },
  "quorate.broker.disconnect.grace.ms": {
    byDefault: 50,
    min: 0,
    doc: "The shortest time from the end of a broker's connections to its [early fencing](../operating/broker-failures.md#a-crashed-broker), which also needs proof that its process has ended. With 0, its listeners are not checked, and it is fenced only when its session expires, as in Kafka.",
  },
  "quorate.broker.silence.hold.ms": {
    byDefault: 0,
    min: 0,
    note: "On Cloudflare, but not under `npm start`: `900000` (15 min)",
    doc: "How long fencing stays on hold when [all brokers stop sending heartbeats together](../operating/broker-failures.md#all-brokers-silent), which usually means that the network has failed. The hold needs at least two unfenced brokers. With 0, they are fenced when their sessions expire, as in Kafka.",
  },
  "num.partitions": {
    byDefault: 1,
    min: 1,
    doc: "The number of partitions of a new topic, if the request does not specify one.",
  },
  "default.replication.factor": {
    byDefault: 1,
    min: Number.NEGATIVE_INFINITY,
    doc: "The replication factor of a new topic, if the request does not specify one. With 0 or less, such requests fail.",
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
    doc: "How often the controller returns leadership to preferred replicas, if `auto.leader.rebalance.enable` is set.",
  },
  "unclean.leader.election.interval.ms": {
    byDefault: 300_000,
    min: 1,
    doc: "How often the controller tries an unclean election for offline partitions whose topic allows it.",
  },
  "quorate.survivor.election.enable": {
    byDefault: true,
    doc: "Whether [a replica that has lost its disk](../operating/broker-failures.md#a-lost-disk) is kept from leading while a registered broker has a surviving replica. With `false`, elections follow Kafka's rules.",
  },
  "metadata.max.idle.interval.ms": {
    byDefault: 0,
    min: 0,
    note: "Kafka: `500`",
    doc: "Interval at which the active controller writes a NoOpRecord. 0 disables these records. Replication does not need them, but without them [the metadata lag](../reference/kafka-differences.md#metadata-lag) of an idle cluster grows.",
  },
  "remote.log.storage.system.enable": {
    byDefault: false,
    doc: "Set it if the brokers have tiered storage. Otherwise the configs of topics with `remote.storage.enable=true` are refused.",
  },
  "quorate.broker.truncation.enable": {
    byDefault: false,
    doc: "Whether [a broker with newer metadata than the quorum](../internals/storage.md#snapshots-for-brokers), for example after a restore, is told to discard that metadata, as in Kafka. By default the broker keeps it, because it may be the only copy.",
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
    note: "If `metadata.max.retention.ms` is more than 7 days: 1/168 of it, but at most a day",
    doc: "Time after a snapshot from which the next change causes a new one. `0` disables snapshots by time.",
  },
  "metadata.max.retention.bytes": {
    byDefault: 104_857_600,
    min: Number.NEGATIVE_INFINITY,
    doc: "Maximum total size of the log and the snapshots, beyond which the oldest are deleted. `-1` means no limit but [the room in the database](../operating/history.md#how-far-back).",
  },
  "metadata.max.retention.ms": {
    byDefault: 604_800_000,
    min: Number.NEGATIVE_INFINITY,
    doc: "How long a change stays in [the history](../operating/history.md#how-far-back), unless a limit on size removes it sooner. Its record and the earlier states of the metadata are then deleted, normally up to one snapshot interval later. In a large cluster, the record can stay for up to three times the retention. `-1` means no limit.",
  },
  "quorate.history.records": {
    byDefault: 250_000,
    min: Number.NEGATIVE_INFINITY,
    doc: "How many records back the controller keeps earlier states of the metadata, for reads with `at_offset`. Periodic NoOpRecords do not count while they are in the log. It keeps fewer if those records have changed more than 1 GiB of data, or deleted too many ACLs, quotas, SCRAM credentials or broker configs: about 20,000 to 25,000 with short names, and fewer with long ones. With a value above the default, or `-1`, these states do not expire after `metadata.max.retention.ms`. `-1` means no limit but [the room in the database](../operating/history.md#how-far-back).",
  },
  "quorate.cleaning.interval.ms": {
    byDefault: 60_000,
    min: 10,
    doc: "How often the controller deletes the log, snapshots and history that exceed the limits above.",
  },
  "quorate.verify.interval.ms": {
    byDefault: 86_400_000,
    min: 0,
    doc: "How often the controllers [check their storage and compare their metadata](../operating/faults.md#verify-the-stored-data). `0` disables these checks, including the one after a start.",
  },
} as const satisfies Definitions;
