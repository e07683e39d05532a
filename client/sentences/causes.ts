/**
 * Puts the cause of a batch into words: what happened to a broker, why there was an election, or
 * who sent the request.
 */

import type { Cause, UntypedLogRecord } from "../generated/types.ts";
import { duration, type Severity } from "./words.ts";

const BROKER_ACTIONS = {
  "session-expired": ["went silent and was fenced", "warning"],
  "connections-closed": ["closed its connections and was fenced", "warning"],
  "crash-reported": ["crashed and was fenced", "warning"],
  "crash-confirmed": ["did not return before its session expired", "info"],
  "hold-began": ["went silent, and so did all others, so their fencing is on hold", "warning"],
  "hold-ended": [
    "went silent and was fenced after a delay, as no broker sent heartbeats",
    "warning",
  ],
  "fencing-requested": ["was fenced at its own request", "info"],
  fenced: ["was fenced", "warning"],
  "shut-down": ["shut down and was fenced", "info"],
  "controlled-shutdown": ["began a controlled shutdown", "info"],
  "broker-restarted": ["registered", "info"],
  "log-dirs-failed": ["lost a log directory", "warning"],
  unfenced: ["became active", "info"],
  unregistered: ["was unregistered", "warning"],
  "maintenance-draining": ["entered maintenance", "info"],
  "maintenance-drained": ["is drained for its maintenance", "info"],
  "maintenance-recovering": ["leaves maintenance once it is in sync", "info"],
  "maintenance-returning": ["returned from maintenance", "info"],
  "maintenance-ended": ["completed its maintenance", "info"],
  changed: ["changed its registration", "info"],
} as const;

export type BrokerAction = keyof typeof BROKER_ACTIONS;

export interface BrokerEvent {
  readonly brokerId: number;
  readonly action: BrokerAction;
  readonly text: string;
  readonly severity: Severity;
}

/**
 * Describes what a batch does to a broker, or returns null if it affects none. We prefer the cause
 * to the records, because the record that fences the broker may be in a later batch.
 */
export function brokerEventOf(
  cause: Cause | undefined,
  records: readonly UntypedLogRecord[],
): BrokerEvent | null {
  if (cause?.broker_id !== undefined && cause.reason in BROKER_ACTIONS) {
    return brokerEvent(cause.broker_id, cause.reason as BrokerAction);
  }
  const record = records.find(({ type }) => type.includes("BROKER"));
  if (record === undefined) return null;
  return brokerEvent(brokerIdOf(record), actionOf(record));
}

/** The broker whose registration a record changes. */
export function brokerIdOf({ data }: UntypedLogRecord): number {
  return Number(data.brokerId ?? data.id);
}

/** Whether `quorate follow` copied the batch from Apache's controllers, which record no causes. */
export function isUnrecorded(cause: Cause | undefined): boolean {
  return cause?.reason === "not-recorded";
}

function brokerEvent(brokerId: number, action: BrokerAction): BrokerEvent {
  const [words, severity] = BROKER_ACTIONS[action];
  return { brokerId, action, text: `broker ${brokerId} ${words}`, severity };
}

function actionOf({ type, data }: UntypedLogRecord): BrokerAction {
  if (type === "BROKER_MAINTENANCE_RECORD") return `maintenance-${data.state}` as BrokerAction;
  if (type === "REGISTER_BROKER_RECORD") return "broker-restarted";
  if (type === "UNREGISTER_BROKER_RECORD") return "unregistered";
  if (type === "FENCE_BROKER_RECORD" || data.fenced === 1) return "fenced";
  if (type === "UNFENCE_BROKER_RECORD" || data.fenced === -1) return "unfenced";
  if (data.inControlledShutdown === 1) return "controlled-shutdown";
  return data.logDirs === undefined ? "changed" : "log-dirs-failed";
}

const ELECTION_REASONS: Readonly<Record<string, string>> = {
  started: "it started and found no leader",
  "leader-unreachable": "the connection to the previous leader failed",
  "leader-silent": "the previous leader stopped responding",
  "fetch-timeout": "a fetch from the previous leader timed out",
  "leader-resigned": "the previous leader resigned",
  transfer: "the leadership was transferred",
  "no-majority": "the previous leader lost its majority",
  "commit-stalled": "the previous leader could not commit its records",
  "record-rejected": "a controller could not apply a record of the previous leader",
  "higher-epoch": "another controller lost contact with the previous leader",
};

/** Why a controller was elected; null for other causes. */
export function electionReason(cause: Cause | undefined): string | null {
  return ELECTION_REASONS[cause?.reason ?? ""] ?? null;
}

/** "User:alice sent CreateTopics over HTTP"; null if no request is recorded. */
export function requestReason(cause: Cause | undefined): string | null {
  if (cause?.principal === undefined) return null;
  if (cause.operation !== undefined) return `${cause.principal} started ${cause.operation}`;
  const transport = cause.reason === "http-request" ? "HTTP" : "the Kafka protocol";
  return `${cause.principal} sent ${cause.request ?? "a request"} over ${transport}`;
}

/** Why the failure detector has removed a broker; null for other causes. */
export function failureReason(cause: Cause | undefined): string | null {
  if (cause?.reason === "connections-closed")
    return "its listeners refused connections, so its process had ended";
  if (cause?.reason === "crash-reported") return "its supervisor reported that it had exited";
  if (cause?.reason !== "session-expired" && cause?.reason !== "hold-ended") return null;
  const silenceMs = cause.since_contact_ms;
  return `the controller received no heartbeat from it ${silenceMs === undefined ? "within the session timeout" : `for ${duration(silenceMs)}`}`;
}
