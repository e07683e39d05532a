/**
 * Enables and disables maintenance mode, which reserves a broker so that it can be stopped safely.
 * One decision both checks the partitions and makes the reservation. Two clients therefore cannot
 * each rely on a replica that the other is about to stop. Afterwards, `maintenance-progress.ts`
 * moves the leaderships away.
 */

import * as v from "valibot";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isPause, type Steps } from "../../base/steps.ts";
import { int32, withWhat } from "../../limits/call-input.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import type { BrokerMaintenance, BrokerState, MetadataView } from "../model/metadata-view.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import { ASSUMED_MIN_ISR_NOTE, knownMinIsrDefault } from "./leader-min-isr.ts";
import {
  absentBrokers,
  type BrokerFindings,
  isOkToStop,
  otherBrokersOf,
  StopCheck,
} from "./stop-check.ts";

/** The longest name, in characters, under which a client can reserve a broker. */
export const MAX_HOLDER_LENGTH = 200;

const HOLDER = v.pipe(
  v.string(),
  v.maxLength(MAX_HOLDER_LENGTH),
  v.check((name) => name.isWellFormed()),
);

/** Repeating a change has no further effect. */
export const MAINTENANCE_CHANGE = v.variant("what", [
  withWhat("enable", {
    brokerId: int32,
    holder: HOLDER,
    allowsUnavoidable: v.boolean(),
    /** Skips the check of the partitions. */
    isForced: v.boolean(),
  }),
  withWhat("disable", {
    brokerId: int32,
    /** Null ends the maintenance of any holder. */
    holder: v.nullable(HOLDER),
    /** Does not wait until the broker is in sync. */
    isForced: v.boolean(),
  }),
]);
type MaintenanceChange = v.InferOutput<typeof MAINTENANCE_CHANGE>;

interface MaintenanceContext extends BrokerFindings {
  /** The start of a sentence that names the Apache voters, or null if there are none. */
  readonly mixedQuorum: string | null;
}

export const RESTART_ADVICE = `Run ${COMMANDS.awaitSafeStop} before each restart instead, from one script at a time. The controlled shutdown of the broker moves its leaderships.`;

/**
 * Responds with the broker after the change. Error codes: BROKER_ID_NOT_REGISTERED,
 * OPERATION_NOT_ATTEMPTED (the check has failed, or another holder has the broker),
 * POLICY_VIOLATION (a mixed quorum).
 */
export function* decideMaintenance(
  change: MaintenanceChange,
  view: MetadataView,
  context: MaintenanceContext,
): Steps<Decision<BrokerState | Refusal>> {
  const broker = view.broker(change.brokerId);
  if (broker === null) {
    return responseOnly(
      new Refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ${change.brokerId} cannot be found.`),
    );
  }
  const { brokerId, maintenance } = broker;
  if (maintenance !== undefined && change.holder !== null && change.holder !== maintenance.holder) {
    // This may be a retry after a lost response, and someone else has reserved the broker since.
    if (change.what === "disable") return responseOnly(broker);
    const message = `Broker ${brokerId} is in maintenance for "${maintenance.holder}". Wait until that maintenance ends. If that client has failed, start the broker and run ${COMMANDS.endMaintenance(brokerId)}.`;
    return responseOnly(new Refusal(ErrorCode.OPERATION_NOT_ATTEMPTED, message));
  }
  if (change.what === "disable") {
    if (maintenance === undefined || maintenance.state === "returning") return responseOnly(broker);
    return withMaintenance(broker, {
      ...maintenance,
      state: change.isForced ? "returning" : "recovering",
    });
  }
  if (context.mixedQuorum !== null) {
    const message = `${context.mixedQuorum}, which would ignore maintenance mode. ${RESTART_ADVICE}`;
    return responseOnly(new Refusal(ErrorCode.POLICY_VIOLATION, message));
  }
  if (maintenance?.state === "draining" || maintenance?.state === "drained")
    return responseOnly(broker);
  const refusal = change.isForced ? null : yield* checking(change, view, context);
  if (refusal !== null) return responseOnly(refusal);
  return withMaintenance(broker, { state: "draining", holder: change.holder });
}

/**
 * Checks that the broker can stop. A refusal names no topics, because the caller may not be allowed
 * to describe them.
 */
function* checking(
  { brokerId, allowsUnavoidable }: Extract<MaintenanceChange, { what: "enable" }>,
  view: MetadataView,
  findings: BrokerFindings,
): Steps<Refusal | null> {
  const check = new StopCheck(view, [brokerId], otherBrokersOf(absentBrokers(view, findings)));
  for (const at of view.searchBroker(brokerId)) {
    if (!isPause(at)) check.examine(at);
    yield;
  }
  const { counts } = check;
  if (isOkToStop(counts, allowsUnavoidable)) return null;
  const sentences = [
    `Stopping broker ${brokerId} would take partitions offline (${counts.offline}) or below min ISR (${counts["under-min-isr"]}). ${COMMANDS.checkStop(brokerId)} names them.`,
    ...check.reasons,
  ];
  if (counts.unavoidable > 0 && !allowsUnavoidable)
    sentences.push(
      `Waiting does not help ${counts.unavoidable} of them. Add replicas, or set allow_unavoidable.`,
    );
  if (counts["under-min-isr"] > 0 && knownMinIsrDefault(view) === null)
    sentences.push(ASSUMED_MIN_ISR_NOTE);
  return new Refusal(ErrorCode.OPERATION_NOT_ATTEMPTED, sentences.join(" "));
}

function withMaintenance(
  broker: BrokerState,
  maintenance: BrokerMaintenance,
): Decision<BrokerState> {
  if (maintenance.state === broker.maintenance?.state) return responseOnly(broker);
  const records = [maintenanceRecord(broker.brokerId, maintenance.state, maintenance.holder)];
  return { records, atomic: true, response: { ...broker, maintenance } };
}

export function maintenanceRecord(
  brokerId: number,
  state: BrokerMaintenance["state"] | "ended",
  holder: string,
): NewRecord {
  return { type: "brokerMaintenance", version: 0, data: { brokerId, state, holder } };
}
