/** Applies the records of delegation tokens, and counts the tokens in total and by owner. */

import { present } from "../../base/assert.ts";
import type { MetadataRecord } from "../../protocol/metadata-record.ts";
import { addToCount } from "../table/count-rows.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { recordRow, tokenOf } from "../table/rows/record-row.ts";
import { RowKeys } from "../table/rows/row-key.ts";

/** Adds the token, or replaces the one with the same id, whose owner does not change. */
export function putDelegationToken(
  edits: RowEdits,
  record: Extract<MetadataRecord, { type: "delegationToken" }>,
): void {
  const { tokenId, owner } = record.data;
  const key = RowKeys.delegationToken(tokenId);
  if (edits.get(key, recordRow) === null) {
    addToCount(edits, RowKeys.delegationTokenCount, 1);
    addToCount(edits, RowKeys.delegationTokensOf(owner), 1);
  }
  edits.set(key, recordRow, record);
}

export function removeDelegationToken(edits: RowEdits, tokenId: string): void {
  const key = RowKeys.delegationToken(tokenId);
  const { owner } = tokenOf(present(edits.get(key, recordRow), `Cannot remove ${key}: unknown`));
  edits.set(key, recordRow, null);
  for (const countKey of [RowKeys.delegationTokenCount, RowKeys.delegationTokensOf(owner)]) {
    addToCount(edits, countKey, -1);
  }
}
