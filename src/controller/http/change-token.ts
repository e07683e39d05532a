/**
 * Creates, rotates and revokes access tokens. Kafka has no such requests, so the gateway sends them in a form of their own.
 */

import { present } from "../../base/assert.ts";
import { ErrorCode, errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { ChangeKind } from "../../limits/change-limits.ts";
import { removeAccessTokenRecord } from "../../state/credentials/access-token.ts";
import {
  type AccessTokenContext,
  decideCreateAccessToken,
  decideRevokeAccessToken,
  decideRotateAccessToken,
} from "../../state/credentials/decide-access-token-change.ts";
import { type Decision, responseOnly } from "../../state/model/decision.ts";
import type { AccessTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { TokenChange } from "../api/access-tokens.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import type { OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { admitChange } from "../authorization/admit-change.ts";
import type { Caller } from "../authorization/caller.ts";
import { tokenIdOf } from "../authorization/caller.ts";
import { replacedSecretDenial } from "../authorization/replaced-secrets.ts";
import { refusedWhenAborted } from "../kafka/handlers/handler.ts";
import type { ServingParts } from "../kafka/served-apis.ts";
import { isLastAdministratorToken } from "../quorum/administrator.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import { replyToGateway } from "../quorum/responder.ts";
import { tokenFacts } from "../reads/read-access-tokens.ts";
import { tokenChangeDenial } from "../reads/read-permissions.ts";
import type { Turn } from "../requests/request-dispatcher.ts";
import { gatewayResponder } from "./api-changes.ts";

/** Below the gateway's timeout for one attempt. */
const TIMEOUT_MS = 3000;

const LAST_TOKEN = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  "Cannot revoke the administrator's last access token that does not expire. Create another one for the same principal first.",
);

/** The names of the requests in the log. */
const TOKEN_REQUESTS: { readonly [W in TokenChange["what"]]: string } = {
  create: "CreateAccessToken",
  rotate: "RotateAccessToken",
  revoke: "RevokeAccessToken",
};

type ChangeToken = Extract<ApiRequest, { kind: "change-token" }>;

/** Executes a change now or in a later event. Only the active controller does this. */
export function submitTokenChange(
  parts: ServingParts,
  request: ChangeToken,
  reply: (reply: ApiReply) => void,
): void {
  const { sender: identity, change } = request;
  const resources = [`AccessToken:${change.tokenId}`];
  let decidedMs = 0;
  const responder = gatewayResponder(parts.replica, reply, (response, at) =>
    replyOf(response as AccessTokenState | Refusal, at, decidedMs),
  );
  function execute(turn: Turn): Steps<void> {
    decidedMs = parts.clock.timeMs(turn.nowMs);
    return refusedWhenAborted(changing(parts, request, turn), turn.responder);
  }
  parts.dispatcher.submit({
    name: TOKEN_REQUESTS[change.what],
    scheduling: { lane: "client" },
    isAudited: true,
    namedResources: resources,
    sender: { kind: "http", identity },
    responder,
    prepare: () => ({ resources: () => resources, execute }),
  });
}

function* changing(
  { settings, metadata, leadership, metrics, clock, peerMessages }: ServingParts,
  { sender, change }: ChangeToken,
  turn: Turn,
): Steps<void> {
  const { caller, responder, nowMs } = turn;
  const { pipeline, changeLimits } = present(
    leadership.active,
    "Only the active controller authenticates a change",
  );
  const view = metadata.view();
  const denial =
    tokenChangeDenial(change, caller) ??
    replacedSecretDenial(view, change, sender?.credentials ?? null);
  if (denial !== null) {
    replyToGateway(responder, denial.reply);
    return;
  }
  const admission = admitChange({ changeLimits, metrics }, kindOf(change, caller), turn);
  if (admission === null) return;
  const isLast =
    change.what === "revoke" && (yield* isLastAdministratorToken(settings, view, change.tokenId));
  const decided = isLast
    ? responseOnly(LAST_TOKEN)
    : decide(change, view, { nowMs: clock.timeMs(nowMs) });
  const { apachePeers } = peerMessages;
  const decision =
    apachePeers.wasMixed && !isLast ? inMixedQuorum(decided, change, apachePeers) : decided;
  pipeline.write(decision, responder, {
    ...admission,
    deadlineMs: nowMs + TIMEOUT_MS,
    linearizable: true,
  });
}

/**
 * A controller that installs a snapshot of Apache loses its tokens. So none is added, and a token that this controller does not know
 * is revoked at the others.
 */
function inMixedQuorum(
  decided: Decision<AccessTokenState | Refusal>,
  { what, tokenId }: TokenChange,
  { isMixed, description }: ApachePeers,
): Decision<AccessTokenState | Refusal> {
  if (what === "revoke") return { ...decided, records: [removeAccessTokenRecord(tokenId)] };
  if (!isMixed || decided.records.length === 0) return decided;
  const message = `${description}, whose snapshots would lose the token. Create and rotate access tokens after their replacement.`;
  return responseOnly(new Refusal(ErrorCode.POLICY_VIOLATION, message));
}

/** A revocation is never throttled: a leaked token may have used up the rate of its principal. */
function kindOf({ what, tokenId }: TokenChange, caller: Caller): ChangeKind | null {
  if (what === "revoke") return null;
  return tokenId === tokenIdOf(caller) ? "self-service" : "authorized";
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
  at: OffsetAndEpoch,
  nowMs: number,
): ApiReply {
  if (response instanceof Refusal) {
    const { errorCode, message } = response;
    return { kind: "refused", error: errorName(errorCode), message: message ?? "" };
  }
  return { kind: "token-changed", token: tokenFacts(response, nowMs), ...at };
}
