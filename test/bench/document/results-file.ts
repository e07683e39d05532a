/**
 * docs/reference/benchmark-results.csv: one line for each measurement, from the latest run of its
 * case.
 */

import { EVERY_CASE } from "../case/every-case.ts";
import type { Run } from "../json.ts";
import { type Row, short } from "../table.ts";

const HEADER =
  "case,subject,measurement,quorate,compared with,other value,times better (min),times better (median),times better (max),goal,met,date,build";

/**
 * Replaces the lines of the cases that the run has measured, and keeps those of the other cases.
 */
export function withResults(
  csv: string,
  { rows, startedAt, build }: Pick<Run, "rows" | "startedAt" | "build">,
): string {
  const lines = EVERY_CASE.flatMap(({ id, title }) => {
    const measured = rows.filter((row) => row.case === id);
    if (measured.length === 0) return csv.split("\n").filter((line) => line.startsWith(`${id},`));
    return measured.map((row) =>
      [id, title, ...cellsOf(row), startedAt.slice(0, 10), build].map(quoted).join(","),
    );
  });
  return `${[HEADER, ...lines].join("\n")}\n`;
}

function cellsOf({ metric, ours, against, theirs, ratio, goal, met }: Row): string[] {
  const compared = [theirs, ratio?.min, ratio?.median, ratio?.max].map(numberText);
  const verdict = met === null ? "" : met ? "yes" : "no";
  return [metric, numberText(ours), against ?? "", ...compared, goal, verdict];
}

function numberText(value: number | null | undefined): string {
  return typeof value === "number" ? short(value).replaceAll(",", "") : "";
}

/** RFC 4180. */
function quoted(cell: string): string {
  return /[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}
