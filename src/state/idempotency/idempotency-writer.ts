/**
 * Applies the records that store and remove the responses for idempotency keys. Besides the
 * response itself, each record updates an index by expiration time, and the count and size of the
 * responses, both per principal and in total.
 */

import { assert, present } from "../../base/assert.ts";
import type { ExtensionRecord } from "../../protocol/extension-record.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { recordRow, storedResponseOf } from "../table/rows/record-row.ts";
import {
  KeyRanges,
  type RowKey,
  RowKeys,
  responseKeyOfExpiry,
  timestampOfExpiry,
  totalsKeyOfResponse,
} from "../table/rows/row-key.ts";
import {
  indexRow,
  type ResponseSummary,
  type ResponseTotals,
  responseSummaryRow,
  responseTotalsRow,
} from "../table/rows/small-rows.ts";

type RecordOf<N extends ExtensionRecord["type"]> = Extract<ExtensionRecord, { type: N }>;

const NO_RESPONSES: ResponseSummary = {
  count: 0,
  bytes: 0,
  noneExpiresBeforeMs: Number.MAX_SAFE_INTEGER,
};
const NO_TOTALS: ResponseTotals = { count: 0, bytes: 0 };

/** Stores the response of a change under its idempotency key, or replaces the one that is there. */
export function storeResponse(edits: RowEdits, record: RecordOf<"rememberedAnswer">): void {
  const { principal, key } = record.data;
  const expirationMs = Number(record.data.expirationTimestamp);
  const rowKey = RowKeys.storedResponse(principal, key);
  const earlier = edits.get(rowKey, recordRow);
  const added = { count: 1, bytes: record.data.answer.length };
  if (earlier !== null) {
    const { expirationTimestampMs, response } = storedResponseOf(earlier);
    const earlierKey = RowKeys.responseExpiry(expirationTimestampMs, rowKey);
    edits.set(earlierKey, indexRow, null);
    added.count = 0;
    added.bytes -= response.length;
  }
  edits.set(rowKey, recordRow, record);
  edits.set(RowKeys.responseExpiry(expirationMs, rowKey), indexRow, true);
  addToTotals(edits, RowKeys.responseTotalsOf(principal), added);
  const { noneExpiresBeforeMs, ...before } = summaryOf(edits);
  edits.set(RowKeys.responseSummary, responseSummaryRow, {
    ...sum(before, added),
    noneExpiresBeforeMs: Math.min(noneExpiresBeforeMs, expirationMs),
  });
}

/** Removes up to `maxAnswers` expired responses, the oldest first. */
export function removeExpiredResponses(
  edits: RowEdits,
  { throughTimestamp, maxAnswers }: RecordOf<"forgetAnswers">["data"],
): void {
  const throughMs = Number(throughTimestamp);
  const { noneExpiresBeforeMs, ...before } = summaryOf(edits);
  const expired = edits.firstKeys(
    KeyRanges.responseExpiries(noneExpiresBeforeMs, throughMs),
    maxAnswers,
  );
  const last = expired.at(-1);
  if (last === undefined) return;
  let bytes = 0;
  for (const expiryKey of expired) {
    const rowKey = responseKeyOfExpiry(expiryKey);
    const known = present(edits.get(rowKey, recordRow), `Cannot remove ${rowKey}: unknown`);
    const { length } = storedResponseOf(known).response;
    edits.set(expiryKey, indexRow, null);
    edits.set(rowKey, recordRow, null);
    addToTotals(edits, totalsKeyOfResponse(rowKey), { count: -1, bytes: -length });
    bytes += length;
  }
  edits.set(RowKeys.responseSummary, responseSummaryRow, {
    ...sum(before, { count: -expired.length, bytes: -bytes }),
    noneExpiresBeforeMs: expired.length < maxAnswers ? throughMs + 1 : timestampOfExpiry(last),
  });
}

function summaryOf(edits: RowEdits): ResponseSummary {
  return edits.get(RowKeys.responseSummary, responseSummaryRow) ?? NO_RESPONSES;
}

/** A row with a count of 0 is deleted. */
function addToTotals(edits: RowEdits, key: RowKey, added: ResponseTotals): void {
  const totals = sum(edits.get(key, responseTotalsRow) ?? NO_TOTALS, added);
  assert(totals.count >= 0, `Cannot count ${key} down to ${totals.count}`);
  edits.set(key, responseTotalsRow, totals.count === 0 ? null : totals);
}

function sum(a: ResponseTotals, b: ResponseTotals): ResponseTotals {
  return { count: a.count + b.count, bytes: a.bytes + b.bytes };
}
