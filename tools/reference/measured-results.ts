/** Copies the main results from the performance page into the table of the README. */

import { table, withParagraphAfter } from "./markdown.ts";

const MARKER = "<!-- `npm run generate` copies this table from docs/reference/performance.md. -->";
const HEADINGS = ["Measurement", "Quorate's Worker", "Self-hosted Quorate", "Apache"];
const NOT_MEASURED = "–";

/** Throws if `readme` lacks the marker, or `performancePage` one of the rows or its range. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  if (!readme.includes(`${MARKER}\n\n`)) throw new Error(`The README has no paragraph ${MARKER}`);
  return withParagraphAfter(readme, MARKER, table(HEADINGS, rowsOf(performancePage)));
}

function rowsOf(page: string): string[][] {
  // A mean sums up nine restarts, so it has no range. The last column is etcd's.
  const acrossRegions = (call: string) => cellsOf(page, `${call}, mean`).slice(0, 3);
  // The other tables begin with self-hosted Quorate, and some of them lack the Worker.
  const withWorker = (label: string) => {
    const [selfHosted = "", worker = "", ...apache] = mediansOf(page, label);
    return [worker, selfHosted, apache.join(" / ")];
  };
  const withoutWorker = (label: string) => [NOT_MEASURED, ...mediansOf(page, label).slice(0, 2)];
  return [
    [
      "Time to register a broker, with controllers in three simulated regions",
      ...acrossRegions("A broker registers"),
    ],
    [
      "Time until a broker has fetched a new topic, in the same regions",
      ...acrossRegions("A new topic reaches a waiting broker"),
    ],
    [
      "Time to register a broker, without any distance (Apache with / without its linger)",
      ...withWorker("A broker registers"),
    ],
    [
      "Longest wait of any producer after a broker crash",
      ...withWorker("A broker crashes (`kill -9`)"),
    ],
    [
      "Time to restart all controllers, with two million partitions",
      ...withoutWorker("Restart of all controllers"),
    ],
    [
      "Topics created per second by 384 clients that call the controller directly (Apache wins)",
      ...withoutWorker("Writes per second of 384 clients, at 1 ms"),
    ],
  ];
}

/** The cells after the label of the row. */
function cellsOf(page: string, label: string): string[] {
  const row = page.split("\n").find((line) => line.startsWith(`| ${label} |`));
  if (row === undefined) throw new Error(`The performance page has no row "${label}".`);
  const cells = row.split("|").slice(2, -1);
  return cells.map((cell) => cell.trim());
}

/** The same cells without their ranges. */
function mediansOf(page: string, label: string): string[] {
  return cellsOf(page, label).map((cell) => {
    const [median = "", range] = cell.split(" (");
    if (range !== undefined || median === NOT_MEASURED) return median;
    throw new Error(
      `The README quotes only medians of several rounds, but "${label}" has no range.`,
    );
  });
}
