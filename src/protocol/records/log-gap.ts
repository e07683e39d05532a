/**
 * The extension record that a restore or a recovery adds to its first snapshot. It never appears in
 * the log.
 */

import { int32, int64, schema } from "../schema/schema.ts";

/** `LogGap` explains its fields. */
export const logGapRecord = schema("LogGapRecord", "0", "0+", {
  sourceEndOffset: int64("0+"),
  sourceEpoch: int32("0+"),
  endOffset: int64("0+"),
});
