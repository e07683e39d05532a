/**
 * Creates, rotates and revokes access tokens. Kafka has no such requests, so the gateway sends them in a form of their own.
 */

import { ErrorCode, errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { ChangeKind } from "../../limits/change-limits.ts";
import {
  type AccessTokenContext,
  decideCreateAccessToken,
  decideRevokeAccessToken,
  decideRotateAccessToken,
} from "../../state/credentials/decide-access-token-change.ts";
import { type Decision, responseOnly } from "../../state/model/decision.ts";
import type { AccessTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { TokenChange } from "../api/access-tokens.ts";
import type { ApiReply } from "../api/api.ts";
import { lastCommitted, type OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { admitChange } from "../authorization/admit-change.ts";
import type { Caller } from "../authorization/caller.ts";
import { isLastAdministratorToken } from "../quorum/administrator.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import type { Responder } from "../quorum/responder.ts";
import { tokenFacts } from "../reads/read-access-tokens.ts";

/** Below the gateway's timeout for one attempt. */
const TIMEOUT_MS = 3000;

const LAST_TOKEN = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  "Cannot revoke the administrator's last access token that does not expire. Create another one for the same principal first.",
);

/** The names of the requests in the log. */
export const TOKEN_REQUESTS: { readonly [W in TokenChange["what"]]: string } = {
  create: "CreateAccessToken",
  rotate: "RotateAccessToken",
  revoke: "RevokeAccessToken",
};

interface ChangeOptions {
  readonly caller: Caller;
  readonly nowMs: number;
  readonly reply: (reply: ApiReply) => void;
  /** Sends an error of the quorum, for example when leadership is lost. */
  readonly refuse: Responder["refuse"];
}

/** Executes a change whose caller is authorized. Only the active controller does this. */
export function* changeToken(
  quorum: QuorumController,
  change: TokenChange,
  { caller, nowMs, reply, refuse }: ChangeOptions,
): Steps<void> {
  const throttle = (retryAfterMs: number): void => reply({ kind: "throttled", retryAfterMs });
  const admission = admitChange(quorum, kindOf(change, caller), {
    caller,
    nowMs,
    responder: { refuse, throttle },
  });
  if (admission === null) return;
  const isLast =
    change.what === "revoke" && (yield* isLastAdministratorToken(quorum, change.tokenId));
  const decision = isLast ? responseOnly(LAST_TOKEN) : decide(change, quorum.view(), { nowMs });
  const responder: Responder = {
    respond: (_, asOf) => {
      const at = asOf ?? lastCommitted(quorum.replica);
      reply(replyOf(decision.response, at, nowMs));
    },
    refuse,
  };
  quorum.write(decision, responder, {
    ...admission,
    deadlineMs: nowMs + TIMEOUT_MS,
    linearizable: true,
    nowMs,
  });
}

/** A revocation is never throttled: a leaked token may have used up the rate of its principal. */
function kindOf({ what, tokenId }: TokenChange, caller: Caller): ChangeKind | null {
  if (what === "revoke") return null;
  return tokenId === caller.tokenId ? "self-service" : "authorized";
}

function decide(
  change: TokenChange,
  view: MetadataView,
  context: AccessTokenContext,
): Decision<AccessTokenState | Refusal> {
  switch (change.what) {
    case "create": {
      const { what: _, ...token } = change;
      return decideCreateAccessToken(token, view, context);
    }
    case "rotate":
      return decideRotateAccessToken(change, view, context);
    case "revoke":
      return decideRevokeAccessToken(change.tokenId, view);
  }
}

function replyOf(
  response: AccessTokenState | Refusal,
  { offset, epoch }: OffsetAndEpoch,
  nowMs: number,
): ApiReply {
  if (response instanceof Refusal) {
    const { errorCode, message } = response;
    return { kind: "refused", error: errorName(errorCode), message: message ?? "" };
  }
  return { kind: "token-changed", token: tokenFacts(response, nowMs), offset, epoch };
}
