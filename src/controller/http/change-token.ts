/**
 * Creates, rotates and revokes access tokens. Kafka has no such requests, so the gateway sends them in a form of their own.
 */

import { ErrorCode, errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { requestMemoryBytes } from "../../limits/memory-budget.ts";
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
import { replacedSecretDenial } from "../authorization/replaced-secrets.ts";
import { isLastAdministratorToken } from "../config/administrator.ts";
import type { HandlerParts } from "../kafka/handlers/handler.ts";
import { refusedWhenAborted } from "../kafka/handlers/handler.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import type { Responder } from "../quorum/responder.ts";
import { replyToGateway } from "../quorum/responder.ts";
import { tokenFacts } from "../reads/read-access-tokens.ts";
import { tokenChangeDenial } from "../reads/read-permissions.ts";
import type { HttpSender, Request, Turn } from "../requests/request.ts";
import { activeOf, gatewayResponder } from "./gateway-change.ts";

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

export class TokenRequest implements Request {
  readonly name: string;
  readonly scheduling = { lane: "client" } as const;
  readonly sender: HttpSender;
  readonly responder: Responder;
  readonly isAudited = true;
  readonly isEssential: boolean;
  readonly #parts: HandlerParts;
  readonly #change: TokenChange;
  /** The quorum's time at the decision, as of which the reply describes the token. */
  #decidedMs = 0;

  constructor(
    parts: HandlerParts,
    { sender, change }: ChangeToken,
    reply: (reply: ApiReply) => void,
  ) {
    this.name = TOKEN_REQUESTS[change.what];
    this.sender = { kind: "http", identity: sender };
    this.responder = gatewayResponder(parts.replica, reply, (response, at) =>
      replyOf(response as AccessTokenState | Refusal, at, this.#decidedMs),
    );
    // A leaked token may have used up the rate of its principal.
    this.isEssential = change.what === "revoke";
    this.#parts = parts;
    this.#change = change;
  }

  memoryBytes(): number {
    return requestMemoryBytes(this.#change);
  }

  resources(): readonly string[] {
    return [`AccessToken:${this.#change.tokenId}`];
  }

  authorize({ caller, responder }: Turn): boolean {
    const credentials = this.sender.identity?.credentials ?? null;
    const denial =
      tokenChangeDenial(this.#change, caller) ??
      replacedSecretDenial(this.#parts.metadata.view(), this.#change, credentials);
    if (denial !== null) replyToGateway(responder, denial.reply);
    return denial === null;
  }

  decide(turn: Turn): Steps<void> {
    return refusedWhenAborted(this.#changing(turn), turn.responder);
  }

  *#changing({ responder, nowMs }: Turn): Steps<void> {
    const { settings, metadata, clock, peerMessages } = this.#parts;
    const { pipeline } = activeOf(this.#parts);
    const change = this.#change;
    const view = metadata.view();
    this.#decidedMs = clock.timeMs(nowMs);
    const isLast =
      change.what === "revoke" && (yield* isLastAdministratorToken(settings, view, change.tokenId));
    const decided = isLast
      ? responseOnly(LAST_TOKEN)
      : decideChange(change, view, { nowMs: this.#decidedMs });
    const { apachePeers } = peerMessages;
    const decision =
      apachePeers.wasMixed && !isLast ? inMixedQuorum(decided, change, apachePeers) : decided;
    pipeline.write(decision, responder, { deadlineMs: nowMs + TIMEOUT_MS, linearizable: true });
  }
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

function decideChange(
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
