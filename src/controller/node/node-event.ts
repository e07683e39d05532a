/**
 * The interface between a controller node and its host. The host delivers a batch of events inside
 * one transaction and performs the effects after it, in order. If `handle` throws, the host rolls
 * back the batch and creates the node again from its stores, after a `DamageError` with
 * `NodeOptions.damage`.
 *
 * `nowMs` is the system clock of the host, in ms since 1970. workerd has no clock for elapsed time,
 * so the node measures durations with it too.
 * - It never decreases during the life of a node. When the system clock is set back, `nowMs` stands
 *   still and no `tick` or timeout of a call comes, until the system clock has caught up. If that
 *   would take more than a second, the host kills the process within another second, and creates
 *   the node again with the earlier time.
 * - It can jump forward by any amount. The node cannot tell a step of the clock from a pause of its
 *   process.
 * - It can differ by any amount from the clocks of other controllers, and from the times that this
 *   controller has stored.
 */

import type { Sql } from "../../base/sql.ts";
import type { ApiReply, ApiRequest } from "./call-table.ts";
import type { EarlyReply, KnownQuorum, NodeOptions, PartEffect, PartEvent } from "./part-event.ts";

/** An input of the node. */
export type NodeEvent = PartEvent | { kind: "api"; callId: number; request: ApiRequest };

/** An output of the node. The host performs it after the writes of the event. */
export type NodeEffect = PartEffect | { kind: "api-reply"; callId: number; reply: ApiReply };

/** Sends replies at once, or as soon as the writes of earlier events are durable. */
export type SendBeforeWrite = (replies: readonly EarlyReply[]) => void;

/** A controller, without I/O: the host passes events in and performs the returned effects. */
export interface ControllerNode {
  /**
   * Handles events in order, inside the host's transaction, and returns the effects to perform
   * after it. Replies that need not wait for the transaction (`SendOrder` "before-write") are
   * passed to `sendBeforeWrite` before the log is written; without that function they are among the
   * returned effects.
   */
  handle(
    events: readonly NodeEvent[],
    nowMs: number,
    sendBeforeWrite?: SendBeforeWrite,
  ): NodeEffect[];
  knownQuorum(): KnownQuorum;
  /** The number of changes that wait for their commit. */
  pendingCount(): number;
  /** The time of the next `tick`, in ms; Infinity for never. */
  nextDeadlineMs(): number;
  /**
   * Whether the next `tick` may wait for the next other event, for up to `MAX_SLEEP_MS`. Only a
   * node that parks has this method.
   */
  canSleep?(nowMs: number): boolean;
}

/** Creates a node on its database, which may be empty. */
export type NodeFactory = (sql: Sql, options: NodeOptions) => ControllerNode;
