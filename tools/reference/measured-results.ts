/** Copies the main results from the performance page into the table of the README. */

import { table } from "./markdown.ts";

const HEADINGS = ["Measurement", "Self-hosted Quorate", "Quorate's Worker", "Apache"];

/** Throws if `readme` lacks the table, or `performancePage` one of the rows. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  const blocks = readme.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADINGS[0]} |`));
  if (index === -1) throw new Error(`The README has no table "${HEADINGS[0]}".`);
  return blocks.with(index, table(HEADINGS, rowsOf(performancePage))).join("\n\n");
}

function rowsOf(page: string): string[][] {
  // The performance page has the same order of columns, but some of its tables lack the Worker.
  const withWorker = (label: string) => cellsOf(page, label);
  const withoutWorker = (label: string) => cellsOf(page, label).slice(0, 2).toSpliced(1, 0, "–");
  const unreported = withWorker("An HTTP broker crashes, without");
  return [
    [
      "Longest wait of any producer after a broker crash",
      ...withWorker("A broker crashes (").map((wait) => `${wait} s`),
    ],
    [
      "The same, if the broker is restarted at once",
      ...withWorker("A broker crashes, and is restarted").map((wait) => `${wait} s`),
    ],
    [
      "Longest wait of a writer after an HTTP broker crashes, with / without a supervisor",
      ...withWorker("An HTTP broker crashes, and").map((wait, i) => `${wait} / ${unreported[i]} s`),
      "–",
    ],
    [
      "Topics created per second by one Admin client, through a broker",
      ...withWorker("1 Admin client"),
    ],
    [
      "Topics created per second by 384 clients that call the controller directly (Apache wins)",
      ...withoutWorker("Throughput, 384 clients"),
    ],
    [
      "Time to restart all controllers, with two million partitions",
      ...withoutWorker("Restart of all controllers"),
    ],
    [
      "Memory of the leader, with two million partitions",
      ...withoutWorker("Memory of the leader |"),
    ],
  ];
}

/** The cells after the label of the first such row. */
function cellsOf(page: string, labelStart: string): string[] {
  const row = page.split("\n").find((line) => line.startsWith(`| ${labelStart}`));
  if (row === undefined) throw new Error(`The performance page has no row "${labelStart}".`);
  const cells = row.split("|").slice(2, -1);
  return cells.map((cell) => cell.trim());
}
