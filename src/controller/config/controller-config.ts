/** The static configuration of a controller, like server.properties of an Apache controller. */

import type { RaftTiming } from "../../raft/timeouts/timing.ts";
import { typeProblem } from "../../state/configs/broker-config.ts";
import { topicDefaultsProblem } from "../../state/configs/topic-defaults.ts";
import { trimJava } from "../../state/java/java-text.ts";
import { connectionOverrides } from "./properties/connection-overrides.ts";
import { preferredLeaders } from "./properties/preferred-leaders.ts";
import { quorumTiming } from "./properties/quorum-timing.ts";
import { refuseUnsupported } from "./properties/refused-properties.ts";
import { type ListenerSecurity, listenerSecurity } from "./properties/sasl-config.ts";
import {
  type BooleanName,
  booleanProperty,
  type IntegerName,
  integerProperty,
  longProperty,
} from "./properties/typed-property.ts";
import { voterPrincipals } from "./properties/voter-principals.ts";

/**
 * The names and defaults are Kafka's, apart from the `quorate.` properties. One default differs:
 * `metadata.max.idle.interval.ms` is 0, because periodic NoOpRecords would put the brokers ahead of
 * every backup.
 */
export interface ControllerConfig {
  /** authorizer.class.name: whether ACLs apply to all clients, and not only to access tokens. */
  readonly authorizerEnabled: boolean;
  /** super.users, for example "User:admin". */
  readonly superUsers: ReadonlySet<string>;
  readonly allowEveryoneIfNoAclFound: boolean;
  /** quorate.voter.principals, by voter id. */
  readonly voterPrincipals: ReadonlyMap<number, string>;
  /** quorate.preferred.leaders, best first; null if it is not set. */
  readonly preferredLeaders: readonly number[] | null;
  /** The controller listeners by name. Empty on hosts without such listeners. */
  readonly listenerSecurity: ReadonlyMap<string, ListenerSecurity>;
  readonly brokerSessionTimeoutMs: number;
  /**
   * quorate.broker.disconnect.grace.ms; 0 when no broker is fenced before the end of its session.
   */
  readonly brokerDisconnectGraceMs: number;
  /** quorate.broker.silence.hold.ms; 0 when there is no hold. */
  readonly brokerSilenceHoldMs: number;
  readonly numPartitions: number;
  readonly defaultReplicationFactor: number;
  readonly deleteTopicEnable: boolean;
  /** quorate.voters.fixed */
  readonly hasFixedVoters: boolean;
  /**
   * controller.quorum.auto.join.enable: whether a controller with listeners makes itself a voter.
   */
  readonly autoJoinEnable: boolean;
  readonly autoLeaderRebalanceEnable: boolean;
  readonly leaderImbalanceCheckIntervalMs: number;
  readonly uncleanLeaderElectionIntervalMs: number;
  /** The interval between NoOpRecords; 0 for none. */
  readonly metadataMaxIdleIntervalMs: number;
  /** Null when delegation tokens are switched off. */
  readonly delegationTokenSecretKey: string | null;
  readonly delegationTokenMaxLifetimeMs: bigint;
  readonly delegationTokenExpiryTimeMs: bigint;
  readonly delegationTokenExpiryCheckIntervalMs: number;
  /**
   * quorate.delegation.max.tokens: the maximum number of delegation tokens. One owner can have a
   * quarter of them.
   */
  readonly delegationMaxTokens: number;
  /** quorate.delegation.max.renewers.bytes: for the names of all renewers of one token. */
  readonly delegationMaxRenewersBytes: number;
  /** quorate.max.partitions: the maximum number of partitions in the cluster. */
  readonly maxPartitions: number;
  /** controller.quota.window.num and controller.quota.window.size.seconds (KIP-599). */
  readonly quotaWindowNum: number;
  readonly quotaWindowSizeMs: number;
  /** quorate.http.authentication.required: when false, every HTTP client has all permissions. */
  readonly httpAuthenticationRequired: boolean;
  /** quorate.http.requests.per.second: the limit for each principal; 0 for none. */
  readonly httpRequestsPerSecond: number;
  /**
   * quorate.change.bytes.per.second: the limit on the records of each principal without ALTER on
   * the cluster; 0 for none.
   */
  readonly changeBytesPerSecond: number;
  /**
   * quorate.client.buffer.max.bytes: the memory for the requests of all Kafka connections. See
   * `MemoryBudget`.
   */
  readonly clientBufferBytes: number;
  readonly connections: ConnectionConfig;
  /**
   * quorate.idempotency.max.answers: the maximum number of stored responses. One principal can have
   * a quarter of them.
   */
  readonly idempotencyMaxAnswers: number;
  /**
   * quorate.idempotency.max.bytes: the maximum total size of the stored responses. One principal
   * can use a quarter of it.
   */
  readonly idempotencyMaxBytes: number;
  /** The timeouts and limits of `controller.quorum.*`. */
  readonly timing: RaftTiming;
  /**
   * quorate.broker.truncation.enable: whether brokers with metadata that the quorum lacks are told
   * to discard it.
   */
  readonly brokerTruncationEnable: boolean;
  /** quorate.survivor.election.enable. Decisions read it with `electsSurvivors`. */
  readonly survivorElectionEnable: boolean;
  /**
   * quorate.verify.interval.ms: the time between two scrubs and comparisons of the state; Infinity
   * when switched off.
   */
  readonly verifyIntervalMs: number;
  /**
   * quorate.start.wait.ms: how long a voter that has started waits for all others before it takes
   * part in an election.
   */
  readonly startWaitMs: number;
  /**
   * quorate.park.idle.ms: how long a cluster must be idle before it parks, on hosts that support
   * parking. Infinity when switched off.
   */
  readonly parkIdleMs: number;
  readonly snapshots: SnapshotConfig;
  /** Every given property, for topic defaults such as log.retention.ms. */
  readonly properties: ReadonlyMap<string, string>;
}

/** The limits on the Kafka connections of one controller. */
export interface ConnectionConfig {
  /** max.connections */
  readonly maxTotal: number;
  /** max.connections.per.ip */
  readonly maxPerAddress: number;
  /** max.connections.per.ip.overrides, by the canonical text of the address. */
  readonly maxByAddress: ReadonlyMap<string, number>;
  /** max.connection.creation.rate */
  readonly acceptsPerSecond: number;
  /** connections.max.idle.ms; Infinity when switched off. */
  readonly maxIdleMs: number;
}

/** When snapshots are created, and when they, the log and the history of the state are deleted. */
export interface SnapshotConfig {
  /** metadata.log.max.record.bytes.between.snapshots */
  readonly bytesBetween: number;
  /** metadata.log.max.snapshot.interval.ms; Infinity when switched off. */
  readonly intervalMs: number;
  /**
   * metadata.max.retention.bytes, for the log and all snapshots together; Infinity when switched
   * off.
   */
  readonly retentionBytes: number;
  /** metadata.max.retention.ms; Infinity when switched off. */
  readonly retentionMs: number;
  /** quorate.cleaning.interval.ms */
  readonly cleaningIntervalMs: number;
  /**
   * quorate.history.records: how far back the state can be read, at least; Infinity for no limit.
   */
  readonly historyRecords: number;
  /**
   * Whether `retentionMs` also limits the history. It does not if the operator has asked for a
   * longer history by raising quorate.history.records above its default.
   */
  readonly hasHistoryAgeLimit: boolean;
}

export const CLIENT_BUFFER_PROPERTY = "quorate.client.buffer.max.bytes";
/** Read by the gateway only. */
const ADDRESS_HEADER = "quorate.http.client.address.header";
const NEVER = Number.POSITIVE_INFINITY;
const SNAPSHOT_INTERVAL = "metadata.log.max.snapshot.interval.ms";
/** As with the defaults: one for each hour of a week. */
const SNAPSHOTS_PER_RETENTION = 168;
const MAX_DERIVED_INTERVAL_MS = 86_400_000;
export const STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
export const WITHOUT_AUTHORIZER =
  "Brokers do not authorize the changes that they forward, even if they have an authorizer. Without one on the controllers, every client can delete topics, and change configs, ACLs and passwords.";

/**
 * Parses and validates properties. Throws a RangeError with the invalid property and the allowed
 * values.
 */
export function controllerConfig(given: Readonly<Record<string, string>> = {}): ControllerConfig {
  const properties = new Map(Object.entries(given).map(([name, value]) => [name, trimJava(value)]));
  refuseUnsupported(properties);
  const integer = (name: IntegerName): number => integerProperty(properties, name);
  const flag = (name: BooleanName): boolean => booleanProperty(properties, name);
  const header = properties.get(ADDRESS_HEADER) ?? "";
  if (!/^[\w-]*$/.test(header)) {
    throw new RangeError(`Invalid ${ADDRESS_HEADER}=${header}: expected the name of a header`);
  }
  const problem = topicDefaultsProblem(properties) ?? typeProblem(properties);
  if (problem !== null) throw new RangeError(problem);
  const secret = properties.get("delegation.token.secret.key") ?? "";
  return {
    ...authorizerConfig(properties),
    voterPrincipals: voterPrincipals(properties),
    preferredLeaders: preferredLeaders(properties),
    listenerSecurity: listenerSecurity(properties),
    autoJoinEnable:
      properties.has("controller.listener.names") && flag("controller.quorum.auto.join.enable"),
    brokerSessionTimeoutMs: integer("broker.session.timeout.ms"),
    brokerDisconnectGraceMs: integer("quorate.broker.disconnect.grace.ms"),
    brokerSilenceHoldMs: integer("quorate.broker.silence.hold.ms"),
    numPartitions: integer("num.partitions"),
    defaultReplicationFactor: integer("default.replication.factor"),
    deleteTopicEnable: flag("delete.topic.enable"),
    hasFixedVoters: flag("quorate.voters.fixed"),
    autoLeaderRebalanceEnable: flag("auto.leader.rebalance.enable"),
    leaderImbalanceCheckIntervalMs: 1000 * integer("leader.imbalance.check.interval.seconds"),
    uncleanLeaderElectionIntervalMs: integer("unclean.leader.election.interval.ms"),
    metadataMaxIdleIntervalMs: integer("metadata.max.idle.interval.ms"),
    delegationTokenSecretKey: secret === "" ? null : secret,
    delegationTokenMaxLifetimeMs: longProperty(properties, "delegation.token.max.lifetime.ms"),
    delegationTokenExpiryTimeMs: longProperty(properties, "delegation.token.expiry.time.ms"),
    delegationTokenExpiryCheckIntervalMs: integer("delegation.token.expiry.check.interval.ms"),
    quotaWindowNum: integer("controller.quota.window.num"),
    quotaWindowSizeMs: 1000 * integer("controller.quota.window.size.seconds"),
    httpAuthenticationRequired: flag("quorate.http.authentication.required"),
    ...clientLimits(integer),
    clientBufferBytes: integer(CLIENT_BUFFER_PROPERTY),
    connections: connectionConfig(properties),
    idempotencyMaxAnswers: integer("quorate.idempotency.max.answers"),
    idempotencyMaxBytes: integer("quorate.idempotency.max.bytes"),
    timing: quorumTiming(properties),
    brokerTruncationEnable: flag("quorate.broker.truncation.enable"),
    survivorElectionEnable: flag("quorate.survivor.election.enable"),
    verifyIntervalMs: integer("quorate.verify.interval.ms") || NEVER,
    parkIdleMs: integer("quorate.park.idle.ms") || NEVER,
    startWaitMs: integer("quorate.start.wait.ms"),
    snapshots: snapshotConfig(properties),
    properties,
  };
}

function clientLimits(integer: (name: IntegerName) => number) {
  return {
    httpRequestsPerSecond: integer("quorate.http.requests.per.second"),
    changeBytesPerSecond: integer("quorate.change.bytes.per.second"),
    maxPartitions: integer("quorate.max.partitions"),
    delegationMaxTokens: integer("quorate.delegation.max.tokens"),
    delegationMaxRenewersBytes: integer("quorate.delegation.max.renewers.bytes"),
  };
}

function connectionConfig(properties: ReadonlyMap<string, string>): ConnectionConfig {
  const ofListeners = properties.has("controller.listener.names") ? properties : new Map();
  const maxIdleMs = integerProperty(ofListeners, "connections.max.idle.ms");
  return {
    maxTotal: integerProperty(properties, "max.connections"),
    maxPerAddress: integerProperty(properties, "max.connections.per.ip"),
    maxByAddress: connectionOverrides(properties),
    acceptsPerSecond: integerProperty(ofListeners, "max.connection.creation.rate"),
    maxIdleMs: maxIdleMs > 0 ? maxIdleMs : NEVER,
  };
}

function snapshotConfig(properties: ReadonlyMap<string, string>): SnapshotConfig {
  const integer = (name: IntegerName): number => integerProperty(properties, name);
  // As in Kafka, every negative value switches a retention off.
  const limit = (name: IntegerName): number => (integer(name) < 0 ? NEVER : integer(name));
  return {
    bytesBetween: integer("metadata.log.max.record.bytes.between.snapshots"),
    intervalMs: snapshotIntervalMs(properties) || NEVER,
    retentionBytes: limit("metadata.max.retention.bytes"),
    retentionMs: limit("metadata.max.retention.ms"),
    cleaningIntervalMs: integer("quorate.cleaning.interval.ms"),
    historyRecords: limit("quorate.history.records"),
    hasHistoryAgeLimit:
      limit("metadata.max.retention.ms") !== NEVER &&
      limit("quorate.history.records") <= integerProperty(new Map(), "quorate.history.records"),
  };
}

/**
 * Unless the interval is set, it grows with the retention. A longer history then has no more
 * snapshots than the default one, which would take the log's share of the size limit.
 */
function snapshotIntervalMs(properties: ReadonlyMap<string, string>): number {
  const intervalMs = integerProperty(properties, SNAPSHOT_INTERVAL);
  if (properties.has(SNAPSHOT_INTERVAL)) return intervalMs;
  const retentionMs = integerProperty(properties, "metadata.max.retention.ms");
  const derivedMs = Math.ceil(retentionMs / SNAPSHOTS_PER_RETENTION);
  return Math.min(Math.max(derivedMs, intervalMs), MAX_DERIVED_INTERVAL_MS);
}

function authorizerEnabled(className: string): boolean {
  if (className === "") return false;
  if (className === STANDARD_AUTHORIZER) return true;
  throw new RangeError(
    `Invalid authorizer.class.name=${className}: Quorate cannot run this Java code. ${WITHOUT_AUTHORIZER} The only safe replacement is ${STANDARD_AUTHORIZER}, with its rules as ACLs (docs/operating/access-control.md).`,
  );
}

/**
 * Kafka's authorizer parses these properties itself, so the usual rules for lists and booleans do
 * not apply.
 */
function authorizerConfig(properties: ReadonlyMap<string, string>) {
  const isEnabled = authorizerEnabled(properties.get("authorizer.class.name") ?? "");
  // Semicolons separate the principals, because distinguished names contain commas.
  const names = (properties.get("super.users") ?? "")
    .split(";")
    .map(trimJava)
    .filter((name) => name !== "");
  const wrong = names.find((name) => !name.includes(":"));
  if (isEnabled && wrong !== undefined) {
    throw new RangeError(`Invalid principal ${wrong} in super.users: expected <type>:<name>`);
  }
  return {
    authorizerEnabled: isEnabled,
    superUsers: new Set(names),
    allowEveryoneIfNoAclFound:
      properties.get("allow.everyone.if.no.acl.found")?.toLowerCase() === "true",
  };
}
