/**
 * The secret that a rotation has replaced may have leaked. During the overlap it cannot change
 * access tokens. Its use after the overlap shows that two parties hold the token, and the
 * controller cannot tell which of them has rotated it. It then revokes the token, as OAuth does for
 * refresh tokens (RFC 9700, section 4.14.2).
 *
 * The token of a broker is exempt, because a broker retries for ever, and would lock out the others
 * that share its token. Such a token cannot rotate itself, so its new secret has never gone to a
 * thief of the old one.
 */

import { hexToBytes } from "@noble/hashes/utils.js";
import { BoundedCache } from "../../../base/bounded-cache.ts";
import { isSameHash } from "../../../base/same-hash.ts";
import type { Steps } from "../../../base/steps.ts";
import {
  isReplacedSecret,
  removeAccessTokenRecord,
} from "../../../state/credentials/access-token.ts";
import type { AccessTokenState, MetadataView } from "../../../state/model/metadata-view.ts";
import type { Leadership } from "../../active/leadership.ts";
import type { TokenChange } from "../../call-data/access-tokens.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { Credentials, RequestIdentity } from "../../call-data/request-identity.ts";
import { hasAdministratorToken } from "../../config/administrator.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { EventLog } from "../../engine/reporting/event-log.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { QuorumClock } from "../../quorum/peers/quorum-clock.ts";
import { isBrokerPrincipal } from "./broker-principal.ts";
import { clientHost } from "./client-host.ts";

/** Requests that were in flight at the end of the overlap, and their retries, are only refused. */
const GRACE_MS = 10_000;
/** The interval of log lines about a token that is not revoked. */
const REPORT_INTERVAL_MS = 60_000;
const MAX_REPORTED = 1000;

/**
 * Refuses a change of an access token that was requested with a replaced secret; null otherwise.
 */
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

export interface RevocationParts {
  readonly settings: Settings;
  readonly metadata: LocalMetadata;
  readonly clock: QuorumClock;
  readonly leadership: Leadership;
  readonly scheduler: Scheduler;
  readonly events: EventLog;
}

export class ReplacedSecrets {
  readonly #parts: RevocationParts;
  readonly #reportedMs = new BoundedCache<string, number>(MAX_REPORTED);

  constructor(parts: RevocationParts) {
    this.#parts = parts;
  }

  /** To be called for each request with the replaced secret of `token`. */
  onUse(token: AccessTokenState, sender: RequestIdentity, nowMs: number): void {
    const { tokenId, previousExpirationTimestampMs } = token;
    const { leadership, clock } = this.#parts;
    if (!leadership.isActive || clock.timeMs(nowMs) < previousExpirationTimestampMs + GRACE_MS)
      return;
    if (nowMs - (this.#reportedMs.get(tokenId) ?? Number.NEGATIVE_INFINITY) < REPORT_INTERVAL_MS)
      return;
    this.#reportedMs.set(tokenId, nowMs);
    this.#parts.scheduler.schedule({ lane: "client", run: () => this.#revoking(token, sender) });
  }

  *#revoking(token: AccessTokenState, sender: RequestIdentity): Steps<void> {
    const { tokenId, principal } = token;
    const { settings, metadata, leadership, events } = this.#parts;
    const { active } = leadership;
    if (active === null || metadata.view().accessToken(tokenId) === null) return;
    // The first secret follows from the bootstrap token, which must have no power over an existing
    // cluster.
    const isFirstSecret = isReplacedSecret(
      token,
      hexToBytes(settings.document.accessToken?.secretHash ?? ""),
    );
    // Without an administrator's token no other token could ever be created.
    const revoked =
      !isFirstSecret &&
      !isBrokerPrincipal(principal) &&
      (!settings.config.httpAuthenticationRequired ||
        (yield* hasAdministratorToken(settings, metadata.view(), tokenId)));
    if (revoked)
      active.pipeline.append({ records: [removeAccessTokenRecord(tokenId)], atomic: true });
    const { requestId, host } = sender;
    events.add("replaced-secret-used", {
      tokenId,
      principal,
      host: clientHost(host),
      requestId,
      revoked,
    });
  }
}
