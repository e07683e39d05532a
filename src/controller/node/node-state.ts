/**
 * The states of a node. `node-storage.ts` has the transitions:
 *
 *     unformatted ── the call `format` ───────────────────► open
 *     recovering ─── the storage is repaired, or has room ─► open
 *
 * A node can start in each state. It never leaves `open`: damage that it finds there ends the
 * node, and its host creates the next one.
 */

import type { Endpoint, Voter } from "../../raft/membership/voter-set.ts";
import type { SendOrder } from "../../raft/raft-outbox.ts";
import type { EpochEnd } from "../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { PartEvent } from "./part-event.ts";

/** No valid response is empty, so a peer treats an empty one as a failed call. */
export const FAILED = new Uint8Array(0);

export type RaftEvent = Extract<
  PartEvent,
  { kind: "peer-response" | "peer-failure" | "tick" | "resign" }
>;

export type PeerReply = (response: Uint8Array, sendOrder?: SendOrder) => void;

/** The hooks that the node calls while it handles a batch of events, in the order listed here. */
export interface BatchSteps {
  /** Before the first event. */
  beginBatch(nowMs: number): void;
  /** After an event or a run of requests. Reacts to whatever has changed. */
  settle(nowMs: number): void;
  /** After all events, if one of them was a `tick`: does the work that is due. `settle` follows. */
  onDeadline(nowMs: number): void;
  /**
   * After the last `settle`, and always before the next `beginBatch`. It runs in the next
   * transaction if a leader first sends its new batches to the followers.
   */
  endBatch(nowMs: number): void;
  /** The time at which a `tick` is needed, in ms; Infinity for never. */
  nextDeadlineMs(): number;
}

/** What a node can do in every state. */
export interface NodeState extends BatchSteps {
  readonly kind: "unformatted" | "recovering" | "open";
  /** Null if the node has none, or has lost it. */
  readonly document: FormatDocument | null;
  /** -1 while no leader is known. */
  readonly leaderId: number;
  /** Whether the node has no log, not even a damaged one. */
  readonly isEmpty: boolean;
  /** Undefined unless the log is open. */
  readonly logEnd: EpochEnd | undefined;
  voters(): readonly Voter[];
  /** The endpoint of a voter, the leader or a bootstrap server; null if it is unknown. */
  endpointOf(id: number): Endpoint | null;
  onRaftEvent(event: RaftEvent, nowMs: number): void;
  /** Handles a Kafka request of another controller. Calls `reply` once, now or later. */
  onRaftRequest(bytes: Uint8Array, reply: PeerReply): void;
  /** The response to a ConfirmLeader request. A null `senderId` is trusted. */
  confirmLeader(bytes: Uint8Array, senderId: number | null, nowMs: number): Uint8Array;
}
