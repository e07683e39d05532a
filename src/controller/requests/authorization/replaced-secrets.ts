/**
 * Limits the harm that a token's old secret can do after a rotation, since it may have leaked.
 * During the overlap it still works, but cannot change access tokens. If it is used after that, two
 * parties must hold the token, and we cannot tell which of them rotated it. We then revoke the
 * token, as OAuth does with refresh tokens (RFC 9700, section 4.14.2).
 *
 * A broker's token is never revoked this way. A broker retries forever, so it would lock out the
 * other brokers that share its token. In return, such a token cannot rotate itself, so a thief
 * cannot get its new secret.
 */

import { BoundedCache } from "../../../base/bounded-cache.ts";
import { isSameHash } from "../../../base/same-hash.ts";
import type { Steps } from "../../../base/steps.ts";
import { causeRecord } from "../../../protocol/batch-cause.ts";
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

/**
 * For this long after the overlap, we refuse the old secret without revoking the token. That allows
 * for requests that were in flight, and their retries.
 */
const GRACE_MS = 10_000;
/** If the token cannot be revoked, we log the use of its old secret at most this often. */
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
  // Allow a retry of the rotation itself, which the gateway sends after a leader change.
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
    // The cluster's first secret is derived from the bootstrap token. Whoever has that token must
    // not be able to revoke anything in an existing cluster.
    const isFirstSecret = isReplacedSecret(
      token,
      Uint8Array.fromHex(settings.document.accessToken?.secretHash ?? ""),
    );
    // The administrator must keep a token, or nobody could ever create another.
    const revoked =
      !isFirstSecret &&
      !isBrokerPrincipal(principal) &&
      (!settings.config.httpAuthenticationRequired ||
        (yield* hasAdministratorToken(settings, metadata.view(), tokenId)));
    const cause = causeRecord({ reason: "replaced-secret-used" });
    if (revoked)
      active.pipeline.append({ records: [removeAccessTokenRecord(tokenId), cause], atomic: true });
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
