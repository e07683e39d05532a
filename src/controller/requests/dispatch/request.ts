/**
 * A request on its way through `RequestDispatcher`, from a Kafka connection, an Envelope, a voter
 * or the gateway.
 */

import type { Steps } from "../../../base/steps.ts";
import type { RequestOf } from "../../../protocol/apis.ts";
import type { RequestIdentity } from "../../call-data/request-identity.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";
import type { Responder } from "../../quorum/responder.ts";
import type { Caller } from "../authorization/caller.ts";

export type Scheduling = Pick<Task, "lane" | "isDivisible">;

/**
 * The sender of an HTTP change. It is authenticated in the turn of its request, on the state by
 * which the change is decided, so a token that is revoked while the request waits is refused. A
 * null identity is the gateway itself.
 */
export interface HttpSender {
  readonly kind: "http";
  readonly identity: RequestIdentity | null;
}

/** A heartbeat, which does not wait for other tasks if it changes nothing. */
export type Heartbeat = RequestOf<"brokerHeartbeat">;

/** What is known about a request once it has got its turn and is authenticated. */
export interface Turn {
  readonly caller: Caller;
  /** Also writes the audit line, unlike the responder of the request. */
  readonly responder: Responder;
  readonly nowMs: number;
  /** When the request arrived. */
  readonly receivedMs: number;
}

/** The dispatcher calls the methods in the order in which they are declared, each at most once. */
export interface Request {
  /** The name in logs, for example "CreateTopics". */
  readonly name: string;
  /** Null for a request that is handled when it arrives. */
  readonly scheduling: Scheduling | null;
  readonly sender: Caller | HttpSender;
  readonly responder: Responder;
  readonly isAudited: boolean;
  /**
   * True for the requests of brokers and for revocations, which the rate of their principal must
   * not delay.
   */
  readonly isEssential: boolean;
  readonly heartbeat?: Heartbeat | undefined;
  /** Only for an HTTP change. The request must call `RequestDispatcher.onResponded`. */
  readonly idempotencyKey?: string | undefined;
  /** Estimates the memory that the request occupies in the queue. */
  memoryBytes(): number;
  /**
   * Completes the body for its caller, and returns the steps that fill a cache for the following
   * methods.
   */
  load?(caller: Caller): Steps<void> | undefined;
  /**
   * The resources that an audited request changes. `caller` is null if the authentication has
   * failed.
   */
  resources(caller: Caller | null): readonly string[];
  /** Checks the permission for the request as a whole. Returns false after refusing it. */
  authorize(turn: Turn): boolean;
  /**
   * Decides, and passes the records and the response to the commit pipeline. Returns the remaining
   * steps of a long request.
   */
  decide(turn: Turn): Steps<void> | undefined;
}

/**
 * The owner in the queue of an HTTP request that is not authenticated yet: its token, because its
 * principal is unknown.
 */
export function ownerOfIdentity(identity: RequestIdentity | null): string {
  return identity?.credentials?.tokenId ?? "";
}
