/** What a test can set and observe in the imitation of the hosted platform. */

import type { Usage } from "../deployment/usage.ts";
import type { Activity } from "./activity.ts";

export interface Conditions {
  /** The time for which the output of an object waits after a write. */
  readonly flushMs: number;
  /** Half the round trip, by the ids of both ends in ascending order. 0 stands for the gateways and the other objects. */
  readonly oneWayMs: Readonly<Record<string, number>>;
  /** While true, the links between controllers open, but drop all messages. */
  readonly dropsPeerMessages: boolean;
  /** How late the alarms fire that are set from now on. workerd evicts an object that can hibernate after 10 s without an event. */
  readonly alarmDelayMs: number;
}

/** Controllers in western Europe, eastern Europe and America, with clients near the first one. */
export const HOSTED: Conditions = {
  flushMs: 20,
  oneWayMs: { "0-1": 5, "0-2": 15, "0-3": 45, "1-2": 15, "1-3": 45, "2-3": 55 },
  dropsPeerMessages: false,
  alarmDelayMs: 0,
};

export interface PlatformUsage extends Usage, Activity {
  /** Calls that were refused because their chain had more than 16. */
  readonly refusedCalls: number;
}

/** The requests of a test to the platform. Each is the body of a POST request, and its response is JSON. */
export type Control =
  | { readonly kind: "usage" }
  | { readonly kind: "conditions"; readonly conditions: Partial<Conditions> }
  /** Without an id: all objects, including the registry, as a deployment does. */
  | { readonly kind: "restart"; readonly controllerId?: number }
  /** Starts a chain of timers without a delay, which the clock of that object never passes. */
  | { readonly kind: "stop-clock"; readonly controllerId: number };
