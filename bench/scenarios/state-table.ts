/** The tables of P10 in docs/reference/benchmark-results.md. Each state has one line with all its measurements. */

import { type Row, short, tableText } from "../table.ts";
import { STATE_NAMES } from "./measure.ts";

interface Cell {
  readonly state: string;
  readonly column: string;
  readonly text: string;
}

/** The comparisons with Apache, and then the states. A value that misses its goal is bold. */
export function largeClusterTables(rows: readonly Row[]): string {
  const cells = rows.flatMap((row) => cellOf(row) ?? []);
  const comparisons = rows.filter((row) => cellOf(row) === null);
  const columns = [...new Set(cells.map(({ column }) => column))];
  const lines = [["state", ...columns]];
  for (const [state, own] of Map.groupBy(cells, (cell) => cell.state)) {
    const textIn = (column: string) => own.find((cell) => cell.column === column)?.text ?? "";
    lines.push([state, ...columns.map(textIn)]);
  }
  const [head, ...body] = lines.map((line) => `| ${line.join(" | ")} |`);
  const states = [head, `|${"---|".repeat(columns.length + 1)}`, ...body].join("\n");
  const tables = [comparisons.length > 0 && tableText(comparisons), cells.length > 0 && states];
  return tables.filter((table) => table !== false).join("\n\n");
}

/** Null unless the metric is "<cluster>, <state>: <measurement>". */
function cellOf({ metric, ours, met }: Row): Cell | null {
  const state = STATE_NAMES.find((name) => metric.includes(`, ${name}: `));
  if (state === undefined) return null;
  const text = met === false ? `**${short(ours)}**` : short(ours);
  return { state, column: metric.replace(`, ${state}`, ""), text };
}
