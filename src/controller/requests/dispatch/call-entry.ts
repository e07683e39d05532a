/**
 * Defines how a gateway call is declared: its input, who may serve it, and its handler.
 * `call-table.ts` lists the calls.
 */

import * as v from "valibot";
import { type InputOf, shortText } from "../../../limits/call-input.ts";
import type { AuthorizedAction } from "../../../state/acls/authorizer.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import type { RequestIdentity } from "../../call-data/request-identity.ts";
import type { ApacheLeader } from "../../migration/following/apache-leader.ts";
import { hashOfSecret } from "../sasl/plain-server.ts";

/**
 * A relayed call must carry the token's secret. The hash would prove nothing, because brokers can
 * read it in the log.
 */
const CREDENTIALS = v.pipe(
  v.object({ tokenId: shortText, secret: shortText }),
  v.transform(({ tokenId, secret }) => ({ tokenId, secretHash: hashOfSecret(secret) })),
);

export const SENDER: v.GenericSchema<unknown, RequestIdentity> = v.object({
  requestId: shortText,
  host: shortText,
  credentials: v.nullable(CREDENTIALS),
});

/** Null stands for the gateway itself, which has all permissions and gets no audit line. */
export const SENDER_OR_GATEWAY = v.nullable(SENDER);

/**
 * The sender of a change. Only a local call may leave it null, never a call from another machine.
 */
export const CHANGE_SENDER: v.GenericSchema<unknown, RequestIdentity | null> = SENDER;

/** To be called once, now or in a later event. */
export type Send<Reply> = (reply: Reply | ApiFailure) => void;

/**
 * `Parts` lists the parts of the node that the handler uses. With `servedBy: "node"`, it is
 * `CalledNode`.
 */
export interface CallEntry<Fields extends v.ObjectEntries, Parts, Reply> {
  /** The fields of the request besides `kind`. */
  readonly input: Fields;
  /** Checks a relayed request beyond its fields. Returns the request to execute, or throws. */
  checkRelayed?(request: InputOf<Fields>): InputOf<Fields>;
  /**
   * Which controllers can serve the call:
   * - `node`: any controller, even if it is unformatted or recovering.
   * - `member`: any open controller, even without a leader.
   * - `reader`: the active controller, or a controller that serves reads in its place.
   * - `leader`: only the active controller.
   */
  readonly servedBy: "node" | "member" | "reader" | "leader";
  /** The call can append metadata records, so its outcome is unknown without a reply. */
  readonly isChange?: boolean;
  /** The reply can be as large as a megabyte. */
  readonly hasLargeReply?: true;
  /** A successful reply proves that the sender's access token is valid. */
  readonly provesToken?: true;
  /** The call must work without a majority, so a denial is sent without a read barrier. */
  readonly allowsStaleDenial?: true;
  /** The reply also has the current faults of the controller. */
  readonly reportsFaults?: true;
  /**
   * For a `leader` call: what to reply while an Apache controller leads, instead of the usual
   * refusal.
   */
  readonly underApache?: {
    readonly permission?: AuthorizedAction;
    /**
     * `at` is null for the gateway itself. Otherwise a read barrier has shown that the Apache
     * controller leads.
     */
    reply(
      leader: ApacheLeader,
      request: InputOf<Fields>,
      at: OffsetAndEpoch | null,
    ): NoInfer<Reply> | ApiFailure;
  };
  /** Authenticates and authorizes the sender, and executes the call. */
  execute(parts: Parts, request: InputOf<Fields>, reply: Send<Reply>, nowMs: number): void;
}

/** Declares a call. For a change of the metadata, use `changeCall`. */
export function gatewayCall<Fields extends v.ObjectEntries, Parts, Reply>(
  entry: CallEntry<Fields, Parts, Reply>,
): CallEntry<Fields, Parts, Reply> {
  return entry;
}
