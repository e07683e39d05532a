/** Flips a random bit within the live data of a database. */

import { closeSync, openSync, readSync, writeSync } from "node:fs";
import type { Prng } from "../../../../src/base/prng.ts";
import { LiveData, type Span } from "./live-data.ts";

export const WRITE_AHEAD_LOG = "write-ahead log";

/** By their share of the bytes, the fields that locate and order the data would rarely be hit. */
const WEIGHTS: Readonly<Record<Span["kind"], number>> = {
  "page header": 1,
  "cell head": 4,
  "cell body": 5,
  "frame header": 1,
  "frame page": 2,
};

export interface Flip {
  readonly span: Span;
  /** In the file. */
  readonly position: number;
  readonly mask: number;
}

/**
 * `target` is a table, an index or `WRITE_AHEAD_LOG`. Null if it has no rows, or the log no frames.
 */
export function flipIn(database: string, target: string, prng: Prng): Flip | null {
  const data = new LiveData(database);
  const root = data.roots().get(target);
  const spans = root === undefined ? data.logSpans : data.spansOf(root);
  if (spans.every(({ kind }) => kind === "page header")) return null;
  const byKind = [...Map.groupBy(spans, ({ kind }) => kind)];
  const [[, ofKind]] = draw(byKind, ([kind]) => WEIGHTS[kind], prng);
  const [span, offset] = draw(ofKind, ({ length }) => length, prng);
  const flip = { span, position: span.position + offset, mask: 1 << prng.below(8) };
  const file = openSync(span.path, "r+");
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, flip.position);
  byte[0]! ^= flip.mask;
  writeSync(file, byte, 0, 1, flip.position);
  closeSync(file);
  return flip;
}

/** An item, chosen by weight, and a random number below its weight. */
function draw<T>(items: readonly T[], weightOf: (item: T) => number, prng: Prng): [T, number] {
  let left = prng.below(items.reduce((sum, item) => sum + weightOf(item), 0));
  for (const item of items) {
    if (left < weightOf(item)) return [item, left];
    left -= weightOf(item);
  }
  throw new Error("there is nothing to draw from");
}
