/** Writes the changes of this controller's role and of the brokers, with their causes, into the log of the controller. */

import type { Replica } from "../../raft/replica.ts";
import type { BrokerEvents } from "../../state/brokers/broker-events.ts";
import type { EventLog } from "./event-log.ts";

export function logRoleChanges(replica: Replica, events: EventLog): void {
  for (const { role, epoch, leaderId, cause, sinceContactMs } of replica.takeRoleChanges()) {
    events.add("role-changed", {
      role,
      epoch,
      leaderId,
      cause,
      ...(sinceContactMs === null ? {} : { sinceLeaderContactMs: sinceContactMs }),
    });
  }
}

export function logBrokerEvents(brokers: BrokerEvents, events: EventLog): void {
  for (const { event, fields } of brokers.take()) events.add(event, fields);
}
