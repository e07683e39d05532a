/** `npm run bench -- rows`: prints the rows for each changed partition, in small and in large topics. */

import { parseArgs } from "node:util";
import { countRows } from "./count-rows.ts";

const { values } = parseArgs({
  options: {
    partitions: { type: "string", default: "30000" },
    brokers: { type: "string", multiple: true, default: ["3", "100"] },
  },
});

console.log("| brokers | partitions per topic | the broker | rows read | rows written | CPU, µs |");
console.log("|---|---|---|---|---|---|");
for (const brokers of values.brokers.map(Number)) {
  for (const partitionsPerTopic of [1, 100]) {
    const costs = countRows({ brokers, partitions: Number(values.partitions), partitionsPerTopic });
    for (const [change, { read, written, cpuMs }] of Object.entries(costs)) {
      const numbers = [read.toFixed(3), written.toFixed(3), Math.round(1000 * cpuMs)];
      console.log(`| ${[brokers, partitionsPerTopic, change, ...numbers].join(" | ")} |`);
    }
  }
}
