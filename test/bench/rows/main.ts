/**
 * `npm run bench -- rows`: prints the cost of each partition change in several shapes of a cluster.
 */

import { parseArgs } from "node:util";
import { countRows, SHAPES } from "../../harness/controller/count-rows.ts";

const { values } = parseArgs({ options: { partitions: { type: "string" } } });

console.log(
  "| brokers | partitions per topic | topic ids | the broker | rows read | rows written | growth, bytes | CPU, µs |",
);
console.log("|---|---|---|---|---|---|---|---|");
for (const shape of SHAPES) {
  const { brokers, sizes, ids } = shape;
  const size = [...new Set([Math.min(...sizes), Math.max(...sizes)])].join(" to ");
  const costs = countRows({ ...shape, partitions: Number(values.partitions ?? shape.partitions) });
  for (const [change, { read, written, growthBytes, cpuMs }] of Object.entries(costs)) {
    const numbers = [
      read.toFixed(3),
      written.toFixed(3),
      ...[growthBytes, 1000 * cpuMs].map(Math.round),
    ];
    console.log(`| ${[brokers, size, ids, change, ...numbers].join(" | ")} |`);
  }
}
