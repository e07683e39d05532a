/** Copies the main results from the performance page into the table of the README. */

import { table } from "./markdown.ts";

const HEADINGS = ["Measurement", "Quorate under Miniflare", "Quorate on machines", "Apache"];

/** The label of each row in the README, by the beginning of its label on the performance page. */
const WAITS = {
  "A broker crashes": "Producer's wait: a broker crashes",
  "A broker is frozen for 15 s": "… a broker freezes for 15 s",
  "Rolling restart": "… brokers restart in turn",
  "All links": "… brokers lose the controllers for 15 s",
};
const CHANGES = {
  "Failover time after the leader's machine fails": "Controller failover, ms",
  "Throughput, 1 client": "Writes/s, 1 client",
  "Throughput, 384 clients": "Writes/s, 384 clients",
};

/** Throws if `readme` lacks the table, or `performancePage` one of the rows. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  const waits = Object.entries(WAITS).map(([start, label]) => {
    const [machines, miniflare, apache] = cellsOf(performancePage, start);
    return [label, ...[miniflare, machines, apache].map((cell) => `${cell?.[0]} s`)];
  });
  const changes = Object.entries(CHANGES).map(([start, label]) => {
    const [shortestRoundTrip = []] = cellsOf(performancePage, start);
    return [label, "–", ...shortestRoundTrip.slice(0, 2)];
  });
  const blocks = readme.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADINGS[0]} |`));
  if (index === -1) throw new Error(`The README has no table "${HEADINGS[0]}".`);
  return blocks.with(index, table(HEADINGS, [...waits, ...changes])).join("\n\n");
}

/** The cells after the label of the first such row, each as its values between slashes. */
function cellsOf(page: string, labelStart: string): string[][] {
  const row = page.split("\n").find((line) => line.startsWith(`| ${labelStart}`));
  if (row === undefined) throw new Error(`The performance page has no row "${labelStart}".`);
  const cells = row.replaceAll("*", "").split("|").slice(2, -1);
  return cells.map((cell) => cell.trim().split(" / "));
}
