/** Copies the main results from the performance page into the table of the README. */

import { table } from "./markdown.ts";

const HEADINGS = ["Measurement", "Quorate", "Apache"];

/** Throws if `readme` lacks the table, or `performancePage` one of the rows. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  const blocks = readme.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADINGS[0]} |`));
  if (index === -1) throw new Error(`The README has no table "${HEADINGS[0]}".`);
  return blocks.with(index, table(HEADINGS, rowsOf(performancePage))).join("\n\n");
}

function rowsOf(page: string): string[][] {
  const [selfHosted, worker, apache] = cellsOf(page, "A broker crashes").map((wait) => `${wait} s`);
  const atShortestRoundTrip = cellsOf(page, "Throughput, 384 clients");
  return [
    ["How long a producer waits after a broker crash", `${selfHosted}`, `${apache}`],
    ["The same wait with the Worker under Miniflare, behind bridges", `${worker}`, "–"],
    [
      "Time to restart all controllers, with two million partitions",
      ...cellsOf(page, "Restart of all controllers"),
    ],
    [
      "Memory of the leader, with two million partitions",
      ...cellsOf(page, "Memory of the leader |"),
    ],
    [
      "Topics created per second by 384 concurrent clients (Apache wins)",
      ...atShortestRoundTrip.slice(0, 2),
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
