/**
 * Rows of one or two fields: feature levels, configs, producer ids, index entries, counts, and
 * totals of stored responses.
 */

import { int16, int32, int64, schema, string } from "../../../protocol/schema/schema.ts";
import type { MarkedCounts } from "../../model/metadata-view.ts";
import { type RowFormat, rowFormat } from "./row-format.ts";

/** A finalized level above 0. */
interface FeatureLevel {
  readonly name: string;
  readonly level: number;
}

export const featureRow = rowFormat(
  schema("FeatureRow", "0", "0+", { name: string("0+"), level: int16("0+") }),
  (feature: FeatureLevel) => feature,
  (body): FeatureLevel => body,
);

/** A config of a resource; the resource is in the key of the row. */
interface ConfigEntry {
  readonly name: string;
  readonly value: string;
  /**
   * The offset at which the config was set, if it was loaded from a snapshot. Otherwise the row's
   * own offset tells that.
   */
  readonly offset?: number;
}

export const configRow = rowFormat(
  schema("ConfigRow", "0", "0+", {
    name: string("0+"),
    value: string("0+"),
    offset: int64("0+", { tag: 0 }),
  }),
  ({ name, value, offset = 0 }: ConfigEntry) => ({ name, value, offset: BigInt(offset) }),
  ({ name, value, offset }): ConfigEntry =>
    offset === 0n ? { name, value } : { name, value, offset: Number(offset) },
);

export const producerIdsRow = rowFormat(
  schema("ProducerIdsRow", "0", "0+", { nextProducerId: int64("0+") }),
  (nextProducerId: bigint) => ({ nextProducerId }),
  ({ nextProducerId }) => nextProducerId,
);

const INDEX_ENTRY = rowFormat(
  schema("IndexRow", "0", "0+", {}),
  (_entry: true) => ({}),
  (): true => true,
);
/** The value of all index entries. */
const INDEX_ENTRY_BYTES = INDEX_ENTRY.encode(true);

/** An index entry: all information is in its key. */
export const indexRow: RowFormat<true> = { ...INDEX_ENTRY, encode: () => INDEX_ENTRY_BYTES };

/**
 * The name in an index of topics, such as `unclean-topic/`, so that the key need not be unescaped.
 */
export const topicNameRow = rowFormat(
  schema("TopicFormRow", "0", "0+", { name: string("0+") }),
  (name: string) => ({ name }),
  ({ name }) => name,
);

/** The number of rows of a kind. A count of 0 has no row. */
export const countRow = rowFormat(
  schema("CountRow", "0", "0+", { count: int32("0+") }),
  (count: number) => ({ count }),
  ({ count }) => count,
);

/** The totals of the stored responses of one principal. */
export interface ResponseTotals {
  readonly count: number;
  /** The size of the responses themselves. */
  readonly bytes: number;
}

export const responseTotalsRow = rowFormat(
  schema("AnswersShareRow", "0-1", "0+", { count: int32("0+"), bytes: int64("1+") }),
  ({ count, bytes }: ResponseTotals) => ({ count, bytes: BigInt(bytes) }),
  ({ count, bytes }): ResponseTotals => ({ count, bytes: Number(bytes) }),
);

/** The totals of all stored responses. */
export interface ResponseSummary extends ResponseTotals {
  /** No response expires before this time. Scans start here to avoid the deleted keys before it. */
  readonly noneExpiresBeforeMs: number;
}

export const responseSummaryRow = rowFormat(
  schema("AnswersSummaryRow", "0-1", "0+", {
    count: int32("0+"),
    noneDueBefore: int64("0+"),
    bytes: int64("1+"),
  }),
  ({ count, noneExpiresBeforeMs: noneDueBeforeMs, bytes }: ResponseSummary) => ({
    count,
    noneDueBefore: BigInt(noneDueBeforeMs),
    bytes: BigInt(bytes),
  }),
  ({ count, noneDueBefore, bytes }): ResponseSummary => ({
    count,
    noneExpiresBeforeMs: Number(noneDueBefore),
    bytes: Number(bytes),
  }),
);

const markedCountsSchema = schema("MarkedCountsRow", "0", "0+", {
  offlinePartitions: int32("0+"),
  imbalancedPartitions: int32("0+"),
  underReplicatedPartitions: int32("0+"),
  reassigningPartitions: int32("0+"),
});

export const markedCountsRow: RowFormat<MarkedCounts> = rowFormat(
  markedCountsSchema,
  (counts: MarkedCounts) => counts,
  (body) => body,
);
