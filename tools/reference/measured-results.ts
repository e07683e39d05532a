/** Copies the main results from the performance page into the table of the README. */

import { table, withParagraphAfter } from "./markdown.ts";

const MARKER = "<!-- `npm run generate` copies this table from docs/reference/performance.md. -->";
const HEADINGS = ["Measurement", "Self-hosted Quorate", "Quorate's Worker", "Apache"];
const NOT_MEASURED = "–";
const FAN_OUT = "A new topic reaches the last of 30 waiting brokers, with 100,000 partitions";

/** Throws if `readme` lacks the marker, or `performancePage` one of the rows or its range. */
export function withMeasuredResults(readme: string, performancePage: string): string {
  if (!readme.includes(`${MARKER}\n\n`)) throw new Error(`The README has no paragraph ${MARKER}`);
  return withParagraphAfter(readme, MARKER, table(HEADINGS, rowsOf(performancePage)));
}

function rowsOf(page: string): string[][] {
  // The performance page has the same order of columns, but some of its tables lack the Worker.
  const withWorker = (label: string) => mediansOf(page, label);
  const withoutWorker = (label: string) =>
    mediansOf(page, label).slice(0, 2).toSpliced(1, 0, NOT_MEASURED);
  const withBothLingers = (label: string) => {
    const medians = mediansOf(page, label);
    return [...medians.slice(0, 2), medians.slice(2).join(" / ")];
  };
  const reported = withWorker("An HTTP broker crashes, and its supervisor reports it");
  const unreported = withWorker("An HTTP broker crashes, without a supervisor");
  return [
    [
      "Time to register a broker (Apache with / without its linger)",
      ...withBothLingers("A broker registers"),
    ],
    [
      "Time until a waiting broker has fetched a new topic (Apache with / without its linger)",
      ...withBothLingers("A new topic reaches a waiting broker"),
    ],
    [
      "The same for the last of 30 waiting brokers, with 100,000 partitions",
      ...withBothLingers(FAN_OUT),
    ],
    [
      "Time to register a broker, in Kafka's protocol",
      ...withBothLingers("A broker registers, in Kafka's protocol"),
    ],
    [
      "Time until a waiting broker has fetched a new topic, in Kafka's protocol",
      ...withBothLingers("A new topic reaches a waiting broker, in Kafka's protocol"),
    ],
    [
      "The same for the last of 30 waiting brokers, with 100,000 partitions",
      ...withBothLingers(`${FAN_OUT}, in Kafka's protocol`),
    ],
    [
      "Longest wait of any producer after a broker crash",
      ...withWorker("A broker crashes (`kill -9`)"),
    ],
    [
      "Longest wait of a writer after an HTTP broker crashes, with / without a supervisor",
      ...reported.map((wait, index) => `${wait} / ${unreported[index]}`),
      NOT_MEASURED,
    ],
    [
      "Topics created per second by one Admin client, through a broker",
      ...withWorker("1 Admin client"),
    ],
    [
      "Topics created per second by 384 clients that call the controller directly (Apache wins)",
      ...withoutWorker("Writes per second of 384 clients, at 1 ms"),
    ],
    [
      "Time to restart all controllers, with two million partitions",
      ...withoutWorker("Restart of all controllers"),
    ],
    ["Memory of the leader, with two million partitions", ...withoutWorker("Memory of the leader")],
  ];
}

/** The cells after the label of the row, without their ranges. */
function mediansOf(page: string, label: string): string[] {
  const row = page.split("\n").find((line) => line.startsWith(`| ${label} |`));
  if (row === undefined) throw new Error(`The performance page has no row "${label}".`);
  const cells = row.split("|").slice(2, -1);
  return cells.map((cell) => {
    const [median = "", range] = cell.trim().split(" (");
    if (range !== undefined || median === NOT_MEASURED) return median;
    throw new Error(
      `The README quotes only medians of several rounds, but "${label}" has no range.`,
    );
  });
}
