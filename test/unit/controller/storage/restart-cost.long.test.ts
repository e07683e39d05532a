/**
 * The restart of a broker writes few rows and bytes, whatever the size and the ids of the topics.
 */

import { expect, test } from "vitest";
import { countRows, SHAPES } from "../../../harness/controller/count-rows.ts";

const TIMEOUT_MS = 300_000;

test.each(SHAPES)(
  "a partition change writes at most 0.8 rows and adds 300 bytes with $brokers brokers, topics of $sizes and the ids $ids",
  (shape) => {
    const { written, growthBytes } = countRows(shape).restarts;
    expect(written).toBeLessThanOrEqual(0.8);
    expect(growthBytes).toBeLessThanOrEqual(300);
  },
  TIMEOUT_MS,
);
