/** What a test can set and observe in the imitation of the hosted platform. */

import type { Usage } from "../deployment/usage.ts";
import type { Activity } from "./activity.ts";

/**
 * Which waits continue inside the callback of their timer, where the clock stands still. With
 * `none`, as in workerd until December 2026, no wait does. With `scheduler`, as today,
 * `scheduler.wait` does. With `all`, which no release has had, `blockConcurrencyWhile` does too.
 */
export type WaitsInTimer = "none" | "scheduler" | "all";

export interface Conditions {
  readonly waitsInTimer: WaitsInTimer;
  /** The time for which the output of an object waits after a write. */
  readonly flushMs: number;
  /**
   * Half the round trip, by the ids of both ends in ascending order. 0 stands for the gateways and
   * the other objects.
   */
  readonly oneWayMs: Readonly<Record<string, number>>;
  /** While true, the links between controllers open, but drop all messages. */
  readonly dropsPeerMessages: boolean;
  /** While true, the calls of the gateways fail, and their WebSockets drop all messages. */
  readonly isolatesGateways: boolean;
  /** Calls and handshakes to and from the controller with this id get no response meanwhile. */
  readonly hungId: number | null;
  /** Calls and handshakes to and from the controllers with these IDs fail. */
  readonly lostIds: readonly number[];
  /** The message of the error with which all calls to objects fail. */
  readonly callError: string | null;
  /**
   * Further calls of one request of a gateway fail. The Paid plan allows 10,000, and the Free plan
   * 1,000.
   */
  readonly maxCallsPerRequest: number;
  /**
   * How late the alarms fire that are set from now on. workerd evicts an object that can hibernate
   * after 10 s without an event.
   */
  readonly alarmDelayMs: number;
}

/** Controllers in western Europe, eastern Europe and America, with clients near the first one. */
export const HOSTED: Conditions = {
  waitsInTimer: "scheduler",
  flushMs: 20,
  oneWayMs: { "0-1": 5, "0-2": 15, "0-3": 45, "1-2": 15, "1-3": 45, "2-3": 55 },
  dropsPeerMessages: false,
  isolatesGateways: false,
  hungId: null,
  lostIds: [],
  callError: null,
  maxCallsPerRequest: 10_000,
  alarmDelayMs: 0,
};

export interface ObjectUsage extends Usage, Activity {
  /**
   * Calls that were refused because their chain had more than 16, or their request more than
   * `maxCallsPerRequest`.
   */
  readonly refusedCalls: number;
  /** Not included in `calls`. */
  readonly registryCalls: number;
}

export interface PlatformUsage extends ObjectUsage {
  /** HTTP requests and WebSocket upgrades that have reached the gateway. */
  readonly workerRequests: number;
  /** The output of the Worker, without the fields that Cloudflare adds. */
  readonly logBytes: number;
}

/**
 * The requests of a test to the platform. Each is the body of a POST request, and its response is
 * JSON.
 */
export type Control =
  | { readonly kind: "usage" }
  | { readonly kind: "conditions"; readonly conditions: Partial<Conditions> }
  /** Without an id: all objects, including the registry, as a deployment does. */
  | { readonly kind: "restart"; readonly controllerId?: number }
  /** Starts a chain of timers without a delay, which the clock of that object never passes. */
  | { readonly kind: "stop-clock"; readonly controllerId: number };
