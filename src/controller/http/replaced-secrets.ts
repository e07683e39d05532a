/**
 * The secret that a rotation has replaced may have leaked. During the overlap it cannot change access tokens. Its use after
 * the overlap shows that two parties hold the token, and the controller cannot tell which of them has rotated it. It then
 * revokes the token, as OAuth does for refresh tokens (RFC 9700, section 4.14.2).
 */

import { hexToBytes } from "@noble/hashes/utils.js";
import { BoundedCache } from "../../base/bounded-cache.ts";
import type { Steps } from "../../base/steps.ts";
import {
  isReplacedSecret,
  isSameHash,
  removeAccessTokenRecord,
} from "../../state/credentials/access-token.ts";
import type { AccessTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { TokenChange } from "../api/access-tokens.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import type { Credentials, RequestIdentity } from "../api/request-identity.ts";
import { clientHost } from "../authorization/client-host.ts";
import { hasAdministratorToken } from "../quorum/administrator.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";

/** Requests that were in flight at the end of the overlap, and their retries, are only refused. */
const GRACE_MS = 10_000;
/** The interval of log lines about a token that is not revoked. */
const REPORT_INTERVAL_MS = 60_000;
const MAX_REPORTED = 1000;

/** Refuses a change of an access token that was requested with a replaced secret; null otherwise. */
export function replacedSecretDenial(
  view: MetadataView,
  change: TokenChange,
  credentials: Credentials | null,
): ApiRefusal | null {
  if (credentials === null) return null;
  const token = view.accessToken(credentials.tokenId);
  if (token === null || !isReplacedSecret(token, credentials.secretHash)) return null;
  // The gateway repeats the rotation after a leader change.
  const isOwnRotation = change.what === "rotate" && change.tokenId === token.tokenId;
  if (isOwnRotation && isSameHash(token.secretHash, change.secretHash)) return null;
  const message =
    "A replaced secret cannot create, rotate or revoke access tokens. Use the new secret.";
  return new ApiRefusal({ kind: "refused", error: "CLUSTER_AUTHORIZATION_FAILED", message });
}

export class ReplacedSecrets {
  readonly #quorum: QuorumController;
  readonly #reportedMs = new BoundedCache<string, number>(MAX_REPORTED);

  constructor(quorum: QuorumController) {
    this.#quorum = quorum;
  }

  /** To be called for each request with the replaced secret of `token`. */
  onUse(token: AccessTokenState, sender: RequestIdentity, nowMs: number): void {
    const { tokenId, previousExpirationTimestampMs } = token;
    if (!this.#quorum.isActive || nowMs < previousExpirationTimestampMs + GRACE_MS) return;
    if (nowMs - (this.#reportedMs.get(tokenId) ?? Number.NEGATIVE_INFINITY) < REPORT_INTERVAL_MS)
      return;
    this.#reportedMs.set(tokenId, nowMs);
    const run = (startedMs: number): Steps<void> => this.#revoking(token, sender, startedMs);
    this.#quorum.schedule({ lane: "client", run }, nowMs);
  }

  *#revoking(token: AccessTokenState, sender: RequestIdentity, nowMs: number): Steps<void> {
    const { tokenId, principal } = token;
    const quorum = this.#quorum;
    if (!quorum.isActive || quorum.view().accessToken(tokenId) === null) return;
    // The first secret follows from the bootstrap token, which must have no power over an existing cluster.
    const isFirstSecret = isReplacedSecret(
      token,
      hexToBytes(quorum.document.accessToken?.secretHash ?? ""),
    );
    // Without an administrator's token no other token could ever be created.
    const revoked =
      !isFirstSecret &&
      (!quorum.config.httpAuthenticationRequired ||
        (yield* hasAdministratorToken(quorum, tokenId)));
    if (revoked)
      quorum.append({ records: [removeAccessTokenRecord(tokenId)], atomic: true }, nowMs);
    const { requestId, host } = sender;
    quorum.events.add("replaced-secret-used", {
      tokenId,
      principal,
      host: clientHost(host),
      requestId,
      revoked,
    });
  }
}
