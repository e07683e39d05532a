/** Copies the main results from the performance page into the table of the README. */

import { table } from "./markdown.ts";

const HEADINGS = ["Measurement", "Quorate", "Apache", "Condition"];

/** Throws if `readme` lacks the table, or `performancePage` one of the rows. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  const blocks = readme.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADINGS[0]} |`));
  if (index === -1) throw new Error(`The README has no table "${HEADINGS[0]}".`);
  return blocks.with(index, table(HEADINGS, rowsOf(performancePage))).join("\n\n");
}

function rowsOf(page: string): string[][] {
  const [, miniflare, apache, shortSession] = cellsOf(page, "A broker crashes").map(
    ([producer]) => `${producer} s`,
  );
  const atShortestRoundTrip = (label: string, unit: string): string[] =>
    (cellsOf(page, label)[0] ?? []).slice(0, 2).map((value) => `${value}${unit}`);
  return [
    [
      "Producer's wait after a broker crash",
      `${miniflare}`,
      `${apache}`,
      `Under Miniflare. Apache takes ${shortSession} with sessions of 2 s. No gain for frozen brokers`,
    ],
    [
      "Failover after losing the leader's machine",
      ...atShortestRoundTrip("Failover time after the leader's machine fails", " ms"),
      "On machines. Brokers with default timeouts wait 30 s with both",
    ],
    [
      "Writes of 384 clients",
      ...atShortestRoundTrip("Throughput, 384 clients", "/s"),
      "On machines, 1 ms apart. Apache is faster",
    ],
  ];
}

/** The cells after the label of the first such row, each as its values between slashes. */
function cellsOf(page: string, labelStart: string): string[][] {
  const row = page.split("\n").find((line) => line.startsWith(`| ${labelStart}`));
  if (row === undefined) throw new Error(`The performance page has no row "${labelStart}".`);
  const cells = row.replaceAll("*", "").split("|").slice(2, -1);
  return cells.map((cell) => cell.trim().split(" / "));
}
