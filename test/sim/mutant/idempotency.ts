/** Planted bugs in the responses that are stored under idempotency keys. */

import type { Mutant } from "./mutant.ts";

const IDEMPOTENT_CHANGES = "src/controller/requests/gateway-calls/changes/idempotent-changes.ts";

export const IDEMPOTENCY_MUTANTS: readonly Mutant[] = [
  {
    name: "unchanged-success-not-stored",
    detectedBy: "idempotency",
    description:
      "a success without a change is not stored, so a late retry undoes the write of another client",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "if (isSuccess(complete)) return idempotency.retentionMs;",
        replace: "if (isSuccess(complete)) return null;",
      },
    ],
  },
  {
    name: "refusal-not-stored",
    detectedBy: "idempotency",
    description: "a refusal is not stored, so a late attempt can make the refused change",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "return isStorableRefusal(complete) ? refusalMs : null;",
        replace: "return null;",
      },
    ],
  },
  {
    name: "idempotency-expiry-inverted",
    description: "stored responses are used after they expire, and not before",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "earlier.expirationTimestampMs > timeMs;",
        replace: "earlier.expirationTimestampMs <= timeMs;",
      },
    ],
  },
  {
    name: "idempotency-ignores-fingerprint",
    detectedBy: "idempotency",
    description:
      "every request with an idempotency key gets the response stored under it, whatever it asks for",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "fingerprint.some((byte, i) => byte !== requested[i])",
        replace: "fingerprint.some((_, i) => requested[i] === undefined)",
      },
    ],
  },
  {
    name: "replay-returns-end-offset",
    description:
      "a replayed response has the end offset of the log instead of the offset of the change",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "offset, epoch: epoch ?? scope.metadata.log.epochAt(offset),",
        replace: "offset: scope.metadata.log.endOffset - 1, epoch: scope.metadata.epoch,",
      },
    ],
  },
  {
    name: "idempotency-expires-early",
    description: "stored responses are removed ten minutes before they expire",
    patches: [
      {
        file: "src/state/idempotency/decide-idempotency-expiry.ts",
        find: "throughTimestamp: BigInt(nowMs),",
        replace: "throughTimestamp: BigInt(nowMs + 600_000),",
      },
    ],
  },
];
