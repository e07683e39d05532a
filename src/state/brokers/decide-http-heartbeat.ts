/**
 * The heartbeat of an HTTP broker. Kafka's rules assume one ordered connection, but here an
 * earlier heartbeat can arrive after the last one, and would unfence a broker that has shut down.
 * A shutdown is therefore final for its broker epoch. The registration records it, so that later
 * leaders know it too.
 */

import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { IN_CONTROLLED_SHUTDOWN } from "./broker-writer.ts";
import { type DepartureContext, registrationChange } from "./decide-broker-departure.ts";
import { decideBrokerHeartbeat } from "./decide-broker-heartbeat.ts";
import type { BrokerDecision } from "./session-change.ts";

/** As `decideBrokerHeartbeat`. It writes no record for a heartbeat that is routine there. */
export function decideHttpHeartbeat(
  request: RequestOf<"brokerHeartbeat">,
  view: MetadataView,
  context: DepartureContext,
): BrokerDecision<ResponseInit<"brokerHeartbeat">> {
  const broker = view.broker(request.brokerId);
  if (broker?.inControlledShutdown && broker.fenced) {
    const late = decideBrokerHeartbeat({ ...request, wantShutDown: true }, view, context);
    return { ...late, records: [], sessionChanges: [] };
  }
  const decision = decideBrokerHeartbeat(request, view, context);
  if (!decision.response.shouldShutDown || broker?.inControlledShutdown !== false) return decision;
  // Kafka records a shutdown only for a broker that has leaderships to move.
  const shutdown = registrationChange(broker, "inControlledShutdown", IN_CONTROLLED_SHUTDOWN);
  return { ...decision, records: [shutdown, ...decision.records] };
}
