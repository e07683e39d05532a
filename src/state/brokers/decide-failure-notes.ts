/**
 * Notes in the log what the next active controller must know about failed brokers, and
 * `inherited-failures.ts` reads it there. A note is an ordinary BrokerRegistrationChangeRecord that
 * changes nothing, so brokers, Apache's controllers and older builds of Quorate ignore it.
 */

import { SeededSet } from "../../base/seeded-keys.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import { isSameList } from "../partitions/partition-change.ts";
import { FENCE } from "./broker-writer.ts";
import { type DepartureContext, registrationChange } from "./decide-broker-departure.ts";
import type { BrokerDecision } from "./session-change.ts";

/** BrokerRegistrationChangeRecord.Fenced */
const UNCHANGED = 0;

/**
 * Ends the wait for a broker that was fenced early, or returns null if no wait has expired. This
 * repeats the record that fences the broker, so that a later active controller does not wait again.
 * Kafka too fences a fenced broker again when its session expires.
 */
export function decideEndOfWait(
  view: MetadataView,
  { sessions: { departures }, nowMs }: DepartureContext,
): BrokerDecision<null> | null {
  const wait = departures.awaited
    .expired(nowMs)
    .find(({ brokerId }) => !departures.isBrokerDeparting(brokerId));
  if (wait === undefined) return null;
  const { brokerId, isPrecaution } = wait;
  const broker = view.broker(brokerId);
  const isConfirmed = broker?.fenced === true && isPrecaution !== true;
  return {
    records: isConfirmed ? [registrationChange(broker, "fenced", FENCE)] : [],
    sessionChanges: [{ kind: "wait-expired", brokerId }],
    atomic: false,
    response: null,
    cause: { reason: "crash-confirmed", brokerId },
  };
}

/**
 * Records the order in which the unfenced brokers fell silent, or returns null if the log already
 * has it for those that are still silent. Kafka would have fenced them in that order. In any other,
 * a broker that lost its power first could end up as the last in-sync replica, and make the others
 * discard messages.
 */
export function decideSilenceOrder(
  view: MetadataView,
  { sessions }: DepartureContext,
  isSilent: (broker: BrokerState) => boolean,
): BrokerDecision<null> | null {
  const unfenced = sessions.byLastContact(view.brokers().filter(({ fenced }) => !fenced));
  const silentIds = new SeededSet(unfenced.filter(isSilent).map(({ brokerId }) => brokerId));
  const recorded = sessions.silenceOrder.filter((id) => silentIds.has(id));
  if (isSameList([...silentIds], recorded)) return null;
  const brokerIds = unfenced.map(({ brokerId }) => brokerId);
  return {
    records: unfenced.map((broker) => registrationChange(broker, "fenced", UNCHANGED)),
    sessionChanges: [{ kind: "silence-recorded", brokerIds }],
    atomic: false,
    response: null,
    cause: { reason: "hold-began", brokerId: brokerIds[0] ?? -1 },
  };
}
