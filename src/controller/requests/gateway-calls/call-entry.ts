/**
 * The form of an entry of `call-table.ts`: one call of the gateway, with its input and its handler.
 */

import * as v from "valibot";
import { type InputOf, shortText } from "../../../limits/call-input.ts";
import type { AuthorizedAction } from "../../../state/acls/authorizer.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import type { RequestIdentity } from "../../call-data/request-identity.ts";
import type { ApacheLeader } from "../../migration/following/apache-leader.ts";
import { hashOfSecret } from "../sasl/plain-server.ts";

/** Only the secret proves the ownership of a token: brokers read its hash in the log. */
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

/** The sender of a change. It can be null in a local call, but not in one from another machine. */
export const CHANGE_SENDER: v.GenericSchema<unknown, RequestIdentity | null> = SENDER;

/** To be called once, now or in a later event. */
export type Send<Reply> = (reply: Reply | ApiFailure) => void;

/**
 * `Parts` are the parts of a formatted controller that the call uses, or the node for
 * `servedBy: "node"`.
 */
export interface CallEntry<Fields extends v.ObjectEntries, Parts, Reply> {
  /** The fields of the request besides `kind`. */
  readonly input: Fields;
  /** Checks a relayed request beyond its fields. Returns the request to execute, or throws. */
  checkRelayed?(request: InputOf<Fields>): InputOf<Fields>;
  /**
   * `node`: any controller, also before it is formatted and while it recovers. `member`: any
   * formatted controller, also without a leader. `reader`: the active controller, or one that
   * serves reads in its place. `leader`: only the active controller.
   */
  readonly servedBy: "node" | "member" | "reader" | "leader";
  /** The call can append metadata records, so its outcome is unknown without a reply. */
  readonly isChange?: boolean;
  /** The reply can have a megabyte. */
  readonly hasLargeReply?: true;
  /** A reply that is no failure shows that the access token of the sender is valid. */
  readonly provesToken?: true;
  /** The call must work without a majority, so its denial waits for no read barrier. */
  readonly allowsStaleDenial?: true;
  /** The reply also has the current faults of the controller. */
  readonly reportsFaults?: true;
  /**
   * For `leader`: what the sender gets from a follower of an Apache leader, in place of the general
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
