/** Applies the records of access tokens, and counts the tokens. */

import type { ExtensionRecord } from "../../protocol/extension-record.ts";
import { addToCount } from "../table/count-rows.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { recordRow } from "../table/rows/record-row.ts";
import { RowKeys } from "../table/rows/row-key.ts";

/** Adds the token, or replaces the one with the same id. */
export function putAccessToken(
  edits: RowEdits,
  record: Extract<ExtensionRecord, { type: "accessToken" }>,
): void {
  const key = RowKeys.accessToken(record.data.tokenId);
  if (edits.get(key, recordRow) === null) addToCount(edits, RowKeys.accessTokenCount, 1);
  edits.set(key, recordRow, record);
}

/** Removes a token if it exists. It may not, because Apache's snapshots leave out access tokens. */
export function removeAccessToken(edits: RowEdits, tokenId: string): void {
  const key = RowKeys.accessToken(tokenId);
  if (edits.get(key, recordRow) === null) return;
  edits.set(key, recordRow, null);
  addToCount(edits, RowKeys.accessTokenCount, -1);
}
