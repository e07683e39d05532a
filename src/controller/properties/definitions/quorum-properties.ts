/** The properties that concern elections, replication and the deployment of the voters. */

import { DEFAULT_TIMING } from "../../../raft/timeouts/timing.ts";
import type { Definitions } from "./definition.ts";

export const QUORUM_PROPERTIES = {
  "controller.quorum.fetch.timeout.ms": {
    byDefault: DEFAULT_TIMING.fetchTimeoutMs,
    min: 1,
    doc: "Time without a response of the leader after which a follower starts an election. A leader resigns after 1.5 times as long without a majority. If the property is not set, followers replace a silent leader sooner, usually [within a second](../internals/leadership.md#replacing-a-leader). They never wait after a broken connection.",
  },
  "controller.quorum.election.timeout.ms": {
    byDefault: DEFAULT_TIMING.electionTimeoutMs,
    min: 1,
    doc: "An election without a result is repeated after one to two times this time.",
  },
  "controller.quorum.election.backoff.max.ms": {
    byDefault: DEFAULT_TIMING.electionBackoffMaxMs,
    min: 0,
    doc: "The pause after a lost election doubles up to this time, to which a random part is added.",
  },
  "controller.quorum.request.timeout.ms": {
    byDefault: DEFAULT_TIMING.requestTimeoutMs,
    min: 1,
    doc: "Time for a response of another voter. A follower waits for its leader at least until the fetch timeout.",
  },
  "controller.quorum.retry.backoff.ms": {
    byDefault: DEFAULT_TIMING.retryBackoffMs,
    min: 0,
    doc: "Pause before a failed request to another voter is repeated.",
  },
  "controller.quorum.fetch.max.bytes": {
    byDefault: DEFAULT_TIMING.fetchMaxBytes,
    min: 1,
    note: "Kafka: 1 MiB",
    doc: "Records in one Fetch response, but at least one batch. Values above 512 KiB count as 512 KiB.",
  },
  "controller.quorum.fetch.snapshot.max.bytes": {
    byDefault: DEFAULT_TIMING.fetchSnapshotMaxBytes,
    min: 1,
    doc: "The part of a snapshot that a controller requests at once; responses have 512 KiB at most.",
  },
  "quorate.start.wait.ms": {
    byDefault: 5000,
    min: 0,
    doc: "How long a controller that has started waits to hear from all other voters before it takes part in an election. Of three voters, a follower also fetches nothing until then. It protects acknowledged changes if the end of this controller's log is lost without a trace. A sole voter waits at most 2.5 s after a restart, in case its storage is [a copy](../internals/damage.md#copies) from before others were added.",
  },
  "quorate.deployment.id": {
    byDefault: 0,
    min: 0,
    doc: "A number that is only reported as a metric. `quorate deploy controllers` sets it, to see when a controller runs the new code.",
  },
} as const satisfies Definitions;

export const CLOUDFLARE_PROPERTIES = {
  "quorate.park.idle.ms": {
    byDefault: 60_000,
    min: 0,
    doc: "The time without brokers and requests after which [the cluster parks](../operating/cloudflare.md#idle-clusters); `0` switches that off.",
  },
} as const satisfies Definitions;
