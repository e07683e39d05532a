/** The properties that concern elections, replication and the parking of the voters. */

import { DEFAULT_TIMING } from "../../../../raft/timeouts/timing.ts";
import type { Definitions } from "./definition.ts";

export const QUORUM_PROPERTIES = {
  "controller.quorum.fetch.timeout.ms": {
    byDefault: DEFAULT_TIMING.fetchTimeoutMs,
    min: 1,
    doc: "Time without a response of the leader after which a follower starts an election. A leader resigns after 1.5 times as long without a majority. If the property is not set, followers replace a silent leader sooner, usually [within a second](../internals/leadership.md#replacing-a-leader). If the connection to the leader breaks, they start an election immediately.",
  },
  "controller.quorum.election.timeout.ms": {
    byDefault: DEFAULT_TIMING.electionTimeoutMs,
    min: 1,
    doc: "How long a voter waits for the result of an election before it tries again. The actual wait is random, between this value and twice this value.",
  },
  "controller.quorum.election.backoff.max.ms": {
    byDefault: DEFAULT_TIMING.electionBackoffMaxMs,
    min: 0,
    doc: "Maximum pause after a lost election, before a random part is added. The pause doubles with each lost election.",
  },
  "controller.quorum.request.timeout.ms": {
    byDefault: DEFAULT_TIMING.requestTimeoutMs,
    min: 1,
    doc: "How long a controller waits for the response of another voter. For its leader, a follower waits at least as long as the fetch timeout.",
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
    doc: "Maximum size of the records in one Fetch response. A response always has at least one batch. Values above 512 KiB count as 512 KiB.",
  },
  "controller.quorum.fetch.snapshot.max.bytes": {
    byDefault: DEFAULT_TIMING.fetchSnapshotMaxBytes,
    min: 1,
    doc: "Maximum size of the part of a snapshot that a controller requests at once. Responses have 512 KiB at most.",
  },
  "quorate.preferred.leaders": {
    byDefault: null,
    note: "Cloudflare: the order of the regions",
    doc: "The node IDs of the voters that should lead, best first, such as `1,2`. Any voter can still win an election, but it then [hands over](../operating/voters.md#prefer-a-leader) to a better one that is healthy. Set the same value on every controller. An empty value turns the preference off.",
  },
  "quorate.start.wait.ms": {
    byDefault: 5000,
    min: 0,
    doc: "How long a starting controller waits to hear from all other voters before it takes part in an election. Its disk may have silently lost recent writes, and the wait lets it notice that before its vote can lose acknowledged changes. In a quorum of three, it does not fetch until then either. A sole voter waits at most 2.5 s, in case its disk is [an old copy](../internals/damage.md#copies) from before other voters were added.",
  },
} as const satisfies Definitions;

export const CLOUDFLARE_PROPERTIES = {
  "quorate.park.idle.ms": {
    byDefault: 60_000,
    min: 0,
    doc: "Time without brokers and requests after which the controllers of [an idle cluster stop](../operating/cloudflare-pricing.md#idle-clusters) until the next request. `0` keeps them running.",
  },
} as const satisfies Definitions;
