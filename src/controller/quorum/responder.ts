/**
 * The interface through which a handler responds to a request, without knowing whether it came from
 * a Kafka connection, a peer, an Envelope or the gateway.
 */

import { assert } from "../../base/assert.ts";
import type { Steps } from "../../base/steps.ts";
import type { SendOrder } from "../../raft/raft-outbox.ts";
import type { Decision } from "../../state/model/decision.ts";
import type { ApiFailure, WrittenReply } from "../call-data/api.ts";
import type { OffsetAndEpoch } from "../call-data/offset-and-epoch.ts";

/** The state as of which a response is valid. */
interface AsOf extends OffsetAndEpoch {
  /** Whether the request changed metadata. Merely storing its response does not count. */
  readonly isChanged?: boolean;
}

/** What the responders of both transports have in common. */
export interface ResponseSender {
  /** Whether the response to a change waits for the brokers to fetch it (see `propagation.ts`). */
  readonly awaitsBrokers?: boolean;
  /** Lets the audit log see a decision before its records are appended. */
  auditing?(decision: Decision<object>): Steps<void>;
  /**
   * Sends the response body (`ResponseInit` of the request's API). Either this or `refuse` is
   * called, once. `asOf` is null for reads that any controller may answer, and for the responses of
   * Raft. The response waits for the writes of the current event unless `sendOrder` is
   * "before-write", which only responses to voters honour.
   */
  respond(body: object, asOf: AsOf | null, sendOrder?: SendOrder): void;
  /**
   * Sends an error for the whole request, in the form of its API. `nothingWritten` is true when the
   * request has certainly changed nothing and never will.
   */
  refuse(error: number, message: string, nothingWritten?: boolean): void;
}

/** Responds on a Kafka connection, to a peer or inside an Envelope. */
interface KafkaResponder extends ResponseSender {
  readonly transport: "kafka";
}

/** Responds to a change that has come from the gateway. */
export interface HttpResponder extends ResponseSender {
  readonly transport: "http";
  /** Sends a reply that Kafka's protocol does not have, instead of a response. */
  reply(reply: ApiFailure | WrittenReply): void;
}

export type Responder = KafkaResponder | HttpResponder;

/** Calls `reply`. Asserts that the request has come from the gateway. */
export function replyToGateway(responder: Responder, reply: ApiFailure | WrittenReply): void {
  assert(responder.transport === "http", "Cannot reply: the request has not come from the gateway");
  responder.reply(reply);
}
