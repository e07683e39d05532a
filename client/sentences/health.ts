/**
 * Judges the health of a cluster for `quorate status`, `quorate doctor` and the console.
 *
 * A condition that has a rule in ops/alerts.yml has the threshold and the severity of that rule.
 * The rules also wait for some minutes, which a single look at the cluster cannot do.
 */

import type {
  KafkaBroker,
  KafkaClusterCounts,
  KafkaQuorum,
  KafkaQuorumMemberList,
  KafkaReplicaCounts,
  QuorumReplica,
} from "../generated/types.ts";
import { type FailedRead, failureSentence } from "../http/unavailable.ts";
import { MAX_BACKUP_AGE_HOURS, UNLISTED_BUCKET } from "./backups.ts";
import { brokerDiskSentences } from "./disks.ts";
import { faultSentence, faultSeverity, type NamedFault } from "./faults.ts";
import { type StalledPartition, underMinIsrText } from "./min-isr.ts";
import { awaitsReplacement } from "./voters.ts";
import { withholdSentences } from "./withheld-votes.ts";
import { brokerList, brokerState, capitalized, counted, duration, grouped } from "./words.ts";

export type BrokerFacts = Pick<
  KafkaBroker,
  | "broker_id"
  | "is_fenced"
  | "is_silent"
  | "is_in_controlled_shutdown"
  | "maintenance"
  | "failed_log_dirs"
>;

export type PartitionCounts = Pick<
  KafkaClusterCounts,
  `${(typeof PARTITION_RULES)[number]["state"] | "under_min_isr"}_partitions`
>;

/** The facts that the caller was able to read. Checks whose facts are missing are skipped. */
export interface HealthFacts {
  /** The facts that the caller has tried to read, in vain. With any, the cluster is not healthy. */
  readonly failedReads?: readonly FailedRead[] | undefined;
  /** A sentence that says why changes cannot be committed, or why a read replica is out of date. */
  readonly outage?: string | null;
  readonly faults?: readonly NamedFault[] | undefined;
  readonly members?: KafkaQuorumMemberList | null | undefined;
  readonly quorum?: KafkaQuorum | null | undefined;
  readonly brokers?: readonly BrokerFacts[] | undefined;
  readonly counts?: PartitionCounts | undefined;
  /** Adds the cause of the partitions under min ISR. See `readStalledPartitions`. */
  readonly stalledPartitions?: readonly StalledPartition[] | undefined;
  /** Adds the replicas on lost disks. The controller reads every partition for these counts. */
  readonly replicaCounts?: KafkaReplicaCounts["brokers"];
  /** See `backupAgeOf`. */
  readonly backupAgeMs?: number | "unlisted" | null;
}

export interface HealthFinding {
  /** `unknown` means that something could not be checked. */
  readonly severity: "unknown" | "warning" | "critical";
  /**
   * Partition problems count as `brokers`. Findings in that scope must not hold up a controller
   * restart.
   */
  readonly scope: "controllers" | "brokers" | "backups";
  /** What is wrong, without the remedy. */
  readonly summary: string;
  /** The full text on one line, including any remedy. */
  readonly message: string;
  /** Set for a fault of a controller, which the console shows in a notice. */
  readonly isFault?: boolean;
  /** The voter that the finding is about, and its state in a word or two. */
  readonly voter?: { readonly id: number; readonly state: string };
}

/**
 * `unknown` means that we have found no problem, but could not check everything. `unavailable` is
 * critical too, and means that the facts have an `outage`.
 */
export type Verdict = "healthy" | "unknown" | "degraded" | "critical" | "unavailable";

export interface Health {
  readonly verdict: Verdict;
  /** If there is an outage, it is the first finding. */
  readonly findings: readonly HealthFinding[];
}

/** As in the alert VoterBehind. */
const MAX_LAG_RECORDS = 1000;
/**
 * How long a voter may be silent or far behind before we report it. This is several times the idle
 * fetch interval, and longer than a burst of records takes.
 */
const VOTER_GRACE_MS = 10_000;
/**
 * After this time we report any lag, because in a quiet cluster a stuck voter would never fall
 * `MAX_LAG_RECORDS` behind.
 */
const MAX_BEHIND_MS = 30_000;
const MAX_NAMED_BROKERS = 4;

/** The active controller reports these faults, but their causes are in the brokers. */
const BROKER_FAULTS = [
  "broker-ahead",
  "broker-stuck",
  "broker-id-conflict",
  "brokers-silent",
  "replica-emptied",
];

const PARTITION_RULES = [
  {
    state: "offline",
    severity: "critical",
    text: "offline",
    remedy: "Run `quorate why <topic>/<partition>` to see which broker to start",
  },
  {
    state: "at_min_isr",
    severity: "warning",
    text: "at min ISR",
    remedy: "Do not stop another broker",
  },
  {
    state: "under_replicated",
    severity: "warning",
    text: "under-replicated",
    remedy: "Check the brokers that are not in sync",
  },
] as const;
const REMEDY_FOR_EACH = "Run `quorate why <topic>/<partition>` to see what a partition needs";

const BROKER_REMEDIES = {
  fenced:
    "Run `quorate broker describe <id>` to see why. Check the broker, its network, and its bridge if it has one.",
  "shutting down": "A shutdown ends when the leaderships have moved.",
};

/** Turns facts into findings, and the worst finding into the verdict. */
export function judgeHealth(facts: HealthFacts): Health {
  const findings = [
    ...controllerFindings(facts),
    ...brokerFindings(facts),
    ...backupFindings(facts),
    ...(facts.failedReads ?? []).map(({ subject, error }) =>
      finding("unknown", "controllers", `Cannot check ${subject}.`, failureSentence(error)),
    ),
  ];
  if (facts.outage) {
    const outage = finding("critical", "controllers", facts.outage);
    return { verdict: "unavailable", findings: [outage, ...findings] };
  }
  if (findings.some(({ severity }) => severity === "critical"))
    return { verdict: "critical", findings };
  if (findings.some(({ severity }) => severity === "warning"))
    return { verdict: "degraded", findings };
  return { verdict: findings.length > 0 ? "unknown" : "healthy", findings };
}

function finding(
  severity: HealthFinding["severity"],
  scope: HealthFinding["scope"],
  summary: string,
  remedy?: string,
): HealthFinding {
  return { severity, scope, summary, message: remedy ? `${summary} ${remedy}` : summary };
}

function controllerFindings({ faults = [], members, quorum }: HealthFacts): HealthFinding[] {
  const reported = faults.map(faultFinding);
  if (!quorum) {
    const withheld = members ? withholdSentences(members) : [];
    return [...withheld.map((text) => finding("warning", "controllers", text)), ...reported];
  }
  // A fault already explains why its voter is behind.
  const lagging = quorum.voters
    .filter(({ replica_id: id }) => !reported.some(({ voter }) => voter?.id === id))
    .flatMap((voter) => lagFinding(quorum, voter) ?? []);
  return [...reported, ...lagging];
}

function faultFinding(fault: NamedFault): HealthFinding {
  const { controllerId: id, name } = fault;
  const isDown = name === "controller-down";
  const common = {
    severity: faultSeverity(name),
    summary: `The cluster has a ${faultSeverity(name) === "critical" ? "critical " : ""}fault.`,
    message: faultSentence(fault),
    isFault: true,
  };
  if (BROKER_FAULTS.includes(name)) return { ...common, scope: "brokers" };
  return { ...common, scope: "controllers", voter: { id, state: isDown ? "silent" : "faulty" } };
}

function lagFinding(quorum: KafkaQuorum, voter: QuorumReplica): HealthFinding | null {
  const { replica_id: id, lag } = voter;
  const found = (state: string, text: string, remedy: string): HealthFinding => ({
    ...finding("warning", "controllers", `Controller ${id} ${text}.`, remedy),
    voter: { id, state },
  });
  if (awaitsReplacement(quorum, voter)) {
    const text = "runs with a new directory, which is not a voter yet";
    return found("new directory", text, `Run \`quorate voter replace ${id}\`.`);
  }
  // Our clock may differ from the leader's, which the leader reports as its own last fetch time.
  const nowMs = Math.max(...quorum.voters.map((one) => one.last_fetch_timestamp_ms));
  // A read replica knows only the elections in its copy of the log.
  const electedMs = (quorum.last_leader_change ?? quorum.elections[0])?.timestamp_ms ?? -1;
  const silentMs = nowMs - Math.max(voter.last_fetch_timestamp_ms, electedMs);
  const behindMs = nowMs - Math.max(voter.last_caught_up_timestamp_ms, electedMs);
  const isSilent = silentMs >= VOTER_GRACE_MS;
  const isBehind = lag > 0 && behindMs >= (lag > MAX_LAG_RECORDS ? VOTER_GRACE_MS : MAX_BEHIND_MS);
  if (!isSilent && !isBehind) return null;
  const state = isSilent ? "silent" : "behind";
  const remedy = `It has not caught up with the leader for ${duration(behindMs)} (lag ${grouped(lag)}). Run \`quorate doctor\` to measure its disk and network.`;
  return found(state, `is ${state}`, remedy);
}

/** Each finding stands alone: a fenced broker need not be the cause of the offline partitions. */
function brokerFindings(facts: HealthFacts): HealthFinding[] {
  const { brokers = [], counts, replicaCounts } = facts;
  const disks = brokers.flatMap((broker) =>
    brokerDiskSentences(
      broker,
      replicaCounts?.find((one) => one.broker_id === broker.broker_id),
    ),
  );
  const startHelps = disks.length === 0 && brokers.some((broker) => broker.is_fenced);
  const partitions = counts ? partitionFindings(counts, startHelps) : [];
  return [
    ...noBrokerFindings(brokers),
    ...partitions.filter(({ severity }) => severity === "critical"),
    ...underMinIsrFindings(facts),
    ...stoppedBrokerFindings(brokers),
    ...partitions.filter(({ severity }) => severity === "warning"),
    ...disks.map((text) => finding("warning", "brokers", text)),
    ...brokers.flatMap((broker) => maintenanceFinding(broker) ?? []),
  ];
}

/** Unlike the NoActiveBroker alert, this ignores a new cluster that has no brokers yet. */
function noBrokerFindings(brokers: readonly BrokerFacts[]): HealthFinding[] {
  const isOutage = brokers.length > 0 && brokers.every((one) => one.is_fenced || one.is_silent);
  return isOutage ? [finding("critical", "brokers", "No broker is active.")] : [];
}

/** `startHelps` says whether stopped brokers explain the offline partitions. */
function partitionFindings(counts: PartitionCounts, startHelps: boolean): HealthFinding[] {
  return PARTITION_RULES.flatMap(({ state, severity, text, remedy }) => {
    const count = counts[`${state}_partitions`];
    if (!count) return [];
    const summary = `${counted(count, "partition is", "partitions are")} ${text}.`;
    const advice = !startHelps && state === "offline" ? REMEDY_FOR_EACH : remedy;
    return finding(severity, "brokers", summary, `${advice}. ${listAdvice(state)}`);
  });
}

function underMinIsrFindings({
  counts,
  stalledPartitions = [],
  brokers,
}: HealthFacts): HealthFinding[] {
  const count = counts?.under_min_isr_partitions;
  if (!count) return [];
  const { summary, remedies } = underMinIsrText(count, stalledPartitions, brokers);
  const remedy = [...remedies, listAdvice("under_min_isr")].join(" ");
  return [finding("critical", "brokers", summary, remedy)];
}

function listAdvice(state: string): string {
  return `For a list, run \`quorate partition list --state ${state.replaceAll("_", "-")}\`.`;
}

function stoppedBrokerFindings(brokers: readonly BrokerFacts[]): HealthFinding[] {
  return Object.entries(BROKER_REMEDIES).flatMap(([state, remedy]) => {
    const ids = brokers.filter((one) => brokerState(one) === state).map((one) => one.broker_id);
    if (ids.length === 0) return [];
    const subject =
      ids.length > MAX_NAMED_BROKERS ? counted(ids.length, "broker") : capitalized(brokerList(ids));
    const summary = `${subject} ${ids.length === 1 ? "is" : "are"} ${state}.`;
    return finding("warning", "brokers", summary, remedy);
  });
}

function maintenanceFinding({ broker_id: id, maintenance }: BrokerFacts): HealthFinding | null {
  if (maintenance === undefined) return null;
  return finding(
    "warning",
    "brokers",
    `Broker ${id} is in maintenance for ${maintenance.holder} (${maintenance.state}).`,
    "If that work has ended, see docs/operating/rolling-restart.md#if-a-script-fails.",
  );
}

function backupFindings({ backupAgeMs: ageMs }: HealthFacts): HealthFinding[] {
  if (ageMs === "unlisted")
    return [finding("warning", "backups", UNLISTED_BUCKET.summary, UNLISTED_BUCKET.remedy)];
  if (!ageMs || ageMs <= MAX_BACKUP_AGE_HOURS * 3_600_000) return [];
  const summary = `No scheduled backup has succeeded for ${duration(ageMs)}.`;
  const remedy =
    "Check [triggers] in wrangler.toml, and search the Worker's log for backup-failed. See docs/operating/backup.md#when-backups-stop.";
  return [finding("warning", "backups", summary, remedy)];
}
