/** A watch of a log with transactions over several batches, as Apache's controllers write them. */

import { expect, test } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { Past } from "../../../../src/controller/history/past.ts";
import { CommittedChanges } from "../../../../src/controller/history/read-changes.ts";
import { ApplyingLog } from "../../../../src/controller/metadata/applying-log.ts";
import { LocalMetadata } from "../../../../src/controller/metadata/local-metadata.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import type { QuorumClient } from "../../../../workers/gateway/quorum/quorum-client.ts";
import { watchStream } from "../../../../workers/gateway/streams/watch-stream.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";

const feature = (name: string, featureLevel = 1): NewRecord => ({
  type: "featureLevel",
  version: 0,
  data: { name, featureLevel },
});
const RECORDS: Readonly<Record<string, NewRecord>> = {
  "(": { type: "beginTransaction", version: 0, data: {} },
  ")": { type: "endTransaction", version: 0, data: {} },
  "!": { type: "abortTransaction", version: 0, data: {} },
  V: feature("metadata.version", 21),
};

/** Commits a batch for each word. A lower-case letter is a record that finalizes the feature of that name. */
function metadataOf(text: string): LocalMetadata {
  const options = { hasSpanningTransactions: true };
  const log = new ApplyingLog(new MemoryLog(), new MemoryVersionedStore(), options);
  for (const word of text.split(" ")) {
    const records = [...word].map((name) => ({
      key: null,
      value: encodeRecord(RECORDS[name] ?? feature(name)),
    }));
    const header = { baseOffset: log.endOffset, leaderEpoch: 1, timestampMs: 0, control: false };
    log.append(readBatch(encodeBatch({ ...header, records }))!);
  }
  log.onCommit(log.endOffset);
  log.apply();
  return new LocalMetadata(log, { epoch: 1, highWatermark: log.endOffset, isCaughtUp: () => true });
}

/** The features that a watch sends until it ends or has all, with "|" for each COMMIT. A read returns one batch. */
async function watched(text: string): Promise<string> {
  const metadata = metadataOf(`V ${text}`);
  const past = new Past(metadata, new WorkBudget(), metadata.committedEndOffset - 1);
  const changes = new CommittedChanges();
  const log = async ({ fromOffset: offset }: { fromOffset: number }) => {
    const reply = complete(changes.read(past, { offset, index: 0 }, 1));
    return { ...reply, batches: reply.batches?.slice(0, 1) };
  };
  const options = {
    clusterId: "c",
    filter: { brokerId: null, topics: null },
    from: { offset: 1, timestampMs: null, confirmedEndOffset: past.offset + 1 },
  };
  const next = await watchStream({ log } as unknown as QuorumClient, options);
  let events = "";
  while (!events.includes(`"offset":${past.offset}}`)) {
    const part = await next();
    if (part === null) break;
    events += new TextDecoder().decode(part);
  }
  return [...events.matchAll(/"feature_name":"(.)"|COMMIT/g)]
    .map(([, name]) => name ?? "|")
    .join("");
}

test.each([
  ["a (b c d) e", "a|bcd|e|"],
  ["a(b c d!e f", "ae|f|"],
  ["(a) (b! c", "a||c|"],
  ["(a b)(c d!(e f) g", "abef|g|"],
  ["a (b c", "a|"],
])("a watch of the batches %s commits %s", async (text, expected) => {
  expect(await watched(text)).toBe(expected);
});

test("a stream that reaches its limit of reads inside a transaction ends after it", async () => {
  expect(await watched(`(a ${"b ".repeat(410)}c) d`)).toBe("abc|");
});
