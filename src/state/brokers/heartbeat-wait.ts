/**
 * Why a broker stays fenced or in a controlled shutdown. Kafka's response to a heartbeat does not
 * say that.
 */

import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import type { ReadonlyBrokerSessions } from "./broker-sessions.ts";

export type HeartbeatWait =
  /**
   * These brokers have not reported `offset` in a heartbeat. A fenced broker waits only for itself.
   */
  | { readonly reason: "metadata"; readonly offset: number; readonly brokerIds: readonly number[] }
  /** The controller is still removing the broker from its partitions. */
  | { readonly reason: "partitions" }
  /** Nothing else is missing. */
  | { readonly reason: "heartbeat" };

/**
 * The condition that `decideBrokerHeartbeat` has not found fulfilled. `metadataOffset` is that of
 * the last heartbeat.
 */
export function heartbeatWait(
  view: MetadataView,
  sessions: ReadonlyBrokerSessions,
  broker: BrokerState,
  metadataOffset: number,
): HeartbeatWait {
  const { brokerId, registrationOffset } = broker;
  const purposes = ["fence", "shut-down", "unregister"] as const;
  if (purposes.some((purpose) => sessions.departures.find(brokerId, purpose) !== null))
    return { reason: "partitions" };
  if (broker.fenced && metadataOffset < registrationOffset)
    return { reason: "metadata", offset: registrationOffset, brokerIds: [brokerId] };
  const offset = sessions.controlledShutdownOffset(broker);
  if (offset === null) return { reason: "heartbeat" };
  const behind = view.brokers().filter((other) => sessions.lowestActiveOffset([other]) < offset);
  if (behind.length === 0) return { reason: "heartbeat" };
  return { reason: "metadata", offset, brokerIds: behind.map((other) => other.brokerId) };
}
