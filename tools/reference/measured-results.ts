/**
 * Copies the main results from the performance page into the two tables of the README and of the
 * comparison.
 */

interface Table {
  /** The first cell of the copied table. */
  readonly heading: string;
  /** The beginnings of the labels of the copied rows. */
  readonly labels: readonly string[];
  /** Captures the label of a row of the performance page, Quorate's value and Apache's value. */
  readonly row: RegExp;
}

const TABLES: readonly Table[] = [
  {
    heading: "Longest wait of a producer, s",
    labels: ["A broker crashes", "A broker is frozen for 15 s", "The active controller crashes"],
    // The producer's wait with Quorate on machines, and with Apache's defaults.
    row: /^\| ([^|]+) \| ([\d.]+) \/[^|]+\|[^|]+\| ([\d.]+) \//,
  },
  {
    heading: "Changes of the metadata",
    labels: [
      "Failover time after the leader's machine fails",
      "Failover time seen by a broker with default timeouts",
      "Commit latency",
      "Throughput, 32 clients, writes/s",
      "Throughput, 384 clients, writes/s",
      "Memory of all processes",
    ],
    // The values for the shortest round trip.
    row: /^\| ([^|]+) \| \*\*([\d,.]+)\*\* \/ ([\d,.]+) \//,
  },
];

/** Throws if `page` lacks one of the tables, or `performancePage` one of the rows. */
export function withMeasuredResults(page: string, performancePage: string): string {
  const lines = performancePage.split("\n");
  const blocks = page.split("\n\n");
  for (const { heading, labels, row } of TABLES) {
    const index = blocks.findIndex((block) => block.startsWith(`| ${heading} |`));
    if (index === -1) throw new Error(`A page with results has no table "${heading}".`);
    const rows = labels.map((label) => {
      const match = row.exec(lines.find((line) => line.startsWith(`| ${label}`)) ?? "");
      if (match === null) throw new Error(`The performance page has no values for "${label}".`);
      return `| ${match.slice(1).join(" | ")} |`;
    });
    blocks[index] = [`| ${heading} | Quorate | Apache |`, "|---|---|---|", ...rows].join("\n");
  }
  return blocks.join("\n\n");
}
