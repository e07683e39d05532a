import { expect, test } from "vitest";
import type { Row } from "../table.ts";
import { largeClusterTables } from "./state-table.ts";

function row(metric: string, ours: number, met: boolean): Row {
  return { case: "P10", metric, ours, against: null, theirs: null, ratio: null, goal: "", met };
}

test("each state of P10 has one line, with a column for each cluster and measurement", () => {
  const tables = largeClusterTables([
    row("9 topics, all brokers fail: longest wait in ms", 12, true),
    row(
      "9 topics, all brokers fail, without eligible leader replicas: longest wait in ms",
      51,
      false,
    ),
    row("9 topics, all brokers fail: leader changes", 0, true),
  ]);
  expect(tables.split("\n")).toEqual([
    "| state | 9 topics: longest wait in ms | 9 topics: leader changes |",
    "|---|---|---|",
    "| all brokers fail | 12 | 0 |",
    "| all brokers fail, without eligible leader replicas | **51** |  |",
  ]);
});
