/** Planted bugs in the responses that are stored under idempotency keys. */

import type { Mutant } from "./mutant.ts";

const IDEMPOTENT_CHANGES = "src/controller/http/idempotent-changes.ts";
const WRITER = "src/state/idempotency/idempotency-writer.ts";

export const IDEMPOTENCY_MUTANTS: readonly Mutant[] = [
  {
    name: "idempotency-record-in-own-batch",
    description: "the stored response is written in a batch of its own, after its change",
    patches: [
      {
        file: "src/controller/quorum/quorum-controller.ts",
        find: "const endOffset = this.#appendBatches(batches, nowMs);",
        replace: `const changed = this.append(decision, nowMs);
    const endOffset =
      records.length === decision.records.length
        ? changed
        : this.append({ records: idempotencyRecords, atomic: true }, nowMs);`,
      },
    ],
  },
  {
    name: "idempotency-expiry-inverted",
    description: "stored responses are used after they expire, and not before",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "earlier.expirationTimestampMs > nowMs;",
        replace: "earlier.expirationTimestampMs <= nowMs;",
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
        find: "fingerprint.every((byte, i) => byte === requested[i]);",
        replace: "fingerprint.every((_, i) => requested[i] !== undefined);",
      },
    ],
  },
  {
    name: "replays-uncommitted-response",
    knownSeed: 11,
    description: "a stored response is returned before it is committed",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: `  replyAfterBarrier(quorum, nowMs, replying, () => {
    return { kind: "written", api, body, ...at, replayed: true };
  });`,
        replace: `  void replying;
  reply({ kind: "written", api, body, ...at, replayed: true });`,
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
        find: "const at = { offset, epoch: epoch ?? quorum.log.epochAt(offset) };",
        replace: "const at = { offset: quorum.log.endOffset - 1, epoch: quorum.replica.epoch };",
      },
    ],
  },
  {
    name: "replay-returns-current-epoch",
    knownSeed: 13,
    description: "a replayed response has the current epoch instead of the epoch of the change",
    patches: [
      {
        file: IDEMPOTENT_CHANGES,
        find: "const at = { offset, epoch: epoch ?? quorum.log.epochAt(offset) };",
        replace: "const at = { offset, epoch: quorum.replica.epoch };",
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
  {
    name: "replaced-response-expires-new-one",
    description: "the expiry of a replaced response stays and removes its successor",
    patches: [
      {
        file: WRITER,
        find: "edits.set(earlierKey, indexRow, null);",
        replace: "edits.get(earlierKey, indexRow);",
      },
    ],
  },
  {
    name: "replaced-response-counted-twice",
    description: "a replaced response stays in the count",
    patches: [
      {
        file: WRITER,
        find: "...sum(before, added),",
        replace: "...sum(before, { ...added, count: 1 }),",
      },
    ],
  },
];
