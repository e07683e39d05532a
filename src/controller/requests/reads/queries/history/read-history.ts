/**
 * The changes of one resource, newest first. The read steps from each version of the resource's
 * rows to the previous one, so its cost depends on neither the length of the log nor the size of
 * the cluster.
 */

import * as v from "valibot";
import { complete, type Steps } from "../../../../../base/steps.ts";
import { DEFAULT_UNITS } from "../../../../../base/work-budget.ts";
import { keyOf, natural, shortText } from "../../../../../limits/call-input.ts";
import { type RecordName, recordTypeOf } from "../../../../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../../../../protocol/record-batch.ts";
import { ConfigResource, type MetadataView } from "../../../../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, measuring } from "../../../../../state/model/text-size.ts";
import { PAGE } from "../../../../call-data/api.ts";
import type { BatchSummary, LogRecordJson } from "../../../../call-data/log-record.ts";
import type { HistoryEntry } from "../../../../call-data/read-result.ts";
import { positionOf } from "../batch-positions.ts";
import { PositionReader, positionText } from "../page-position.ts";
import { readAllMetadata } from "../read-permissions.ts";
import { causeOf, recordJson } from "../record-json.ts";
import { type Past, pastRead } from "./past.ts";
import {
  brokerSubject,
  changesOf,
  configSubject,
  lastWriteOf,
  partitionsSubject,
  type Subject,
  topicSubject,
} from "./subjects.ts";

/**
 * The versions that one page examines. A partition shares its row with others, so many versions may
 * not change it.
 */
const MAX_VERSIONS = 500;
const MAX_LOG_BYTES = 8_000_000;
/**
 * Limits the work for one page, since other reads wait for it. A broker's history is expensive,
 * because each version decodes all brokers.
 */
const MAX_UNITS = 10 * DEFAULT_UNITS;
const MAX_BROKER_RECORDS = 10;
/** Only the type of most records is decoded. */
const RECORDS_PER_STEP = 16;

/**
 * Apache's controllers write no causes, and their batches can have the records of several
 * decisions.
 */
const NOT_RECORDED = { reason: "not-recorded" };

const BROKER_RECORDS: ReadonlySet<RecordName> = new Set([
  "registerBroker",
  "unregisterBroker",
  "brokerRegistrationChange",
  "fenceBroker",
  "unfenceBroker",
]);

/**
 * A resource and its configs, or just one of its partitions or configs. An empty broker name means
 * all brokers.
 */
const HISTORY_RESOURCE = v.object({
  type: keyOf(ConfigResource),
  name: shortText,
  partitionIndex: v.nullable(natural),
  configName: v.nullable(shortText),
});
export type HistoryResource = v.InferOutput<typeof HISTORY_RESOURCE>;

export const historyReads = {
  history: pastRead({
    input: { resource: HISTORY_RESOURCE, page: PAGE },
    permission: readAllMetadata,
    *run(past, { resource, page }) {
      const start = page.after === null ? past.offset : new PositionReader(page.after).offset();
      past.requireNotLost(start);
      const { oldestOffset: firstOffset } = past.retained();
      const found: HistoryEntry[] = [];
      let after = past.view(Math.min(start, past.offset));
      let next: string | null = null;
      let size = 0;
      for (let versions = 0; ; versions++) {
        const written = subjectsOf(resource, [after]).map((subject) => lastWriteOf(subject, after));
        const offset = Math.max(...written);
        if (offset <= firstOffset) break;
        const isFull =
          found.length >= page.limit || size >= MAX_PAGE_SIZE || past.spentUnits > MAX_UNITS;
        if (isFull || versions >= MAX_VERSIONS || past.bytesRead > MAX_LOG_BYTES) {
          next = positionText([offset]);
          break;
        }
        const views = { before: past.view(offset - 1), after };
        const subjects = subjectsOf(resource, [views.before, after]);
        const changes = past.measured(() =>
          subjects.flatMap((one) => complete(changesOf(one, views, offset))),
        );
        if (changes.length > 0) {
          const batch = past.batch(offset);
          found.push({ offset, changes, batch: batch && (yield* summaryOf(past, batch)) });
        }
        for (const change of changes) size += yield* measuring(change);
        after = views.before;
        yield;
      }
      // Versions may have been pruned between the steps.
      const { oldestOffset } = past.retained();
      const entries = found.filter(({ offset }) => offset > oldestOffset);
      return { entries, oldestOffset, next };
    },
  }),
};

/** The rows of a partition depend on the id that its topic has in `views`. */
function subjectsOf(resource: HistoryResource, views: readonly MetadataView[]): Subject[] {
  const { type, name, partitionIndex, configName } = resource;
  if (partitionIndex !== null) {
    const topicIds = new Set(views.flatMap((view) => view.topicByName(name)?.topicId ?? []));
    // Also follow the topic name's row, which leads us to earlier topics with the same name.
    const lifetime = { ...topicSubject(name), entries: () => [] };
    return [lifetime, ...[...topicIds].map((id) => partitionsSubject(id, partitionIndex, 1))];
  }
  const configs = configSubject(ConfigResource[type], name, configName);
  if (configName !== null) return [configs];
  if (type === "BROKER") return [brokerSubject(name === "" ? null : Number(name)), configs];
  return type === "TOPIC" ? [topicSubject(name), configs] : [configs];
}

function* summaryOf(past: Past, batch: Batch): Steps<BatchSummary> {
  const records = readRecords(batch);
  const cause = causeOf(batch, records) ?? (past.hasApacheBatches ? NOT_RECORDED : undefined);
  const brokerRecords: LogRecordJson[] = [];
  let partitionChanges = 0;
  for (const [index, record] of records.entries()) {
    const type = recordTypeOf(record.value);
    if (type === "partitionChange") partitionChanges += 1;
    else if (BROKER_RECORDS.has(type) && brokerRecords.length < MAX_BROKER_RECORDS) {
      brokerRecords.push(recordJson(batch, index, record, cause));
    }
    if (index % RECORDS_PER_STEP === 0) yield;
  }
  return { ...positionOf(batch), cause, partitionChanges, brokerRecords };
}
