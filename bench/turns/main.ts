/** `npm run bench -- turns`: prints the longest turn of a controller in each state of a large cluster. */

import { parseArgs } from "node:util";
import { short } from "../table.ts";
import { measureTurns, STATE_NAMES } from "./measure.ts";

const USAGE = `npm run bench -- turns [words] [options]

  words              only states whose name contains one of them
  --topics <n>       number of topics (100000)
  --partitions <n>   partitions of each topic (1)
  --list             prints the names of the states`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    topics: { type: "string", default: "100000" },
    partitions: { type: "string", default: "1" },
    list: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});

if (values.help) console.log(USAGE);
else if (values.list) console.log(STATE_NAMES.join("\n"));
else {
  const shape = { topics: Number(values.topics), partitionsOfEach: Number(values.partitions) };
  console.log(
    "| state | longest turn, ms | turns above 50 ms | turns | seconds |\n|---|---|---|---|---|",
  );
  let beganMs = performance.now();
  measureTurns(shape, positionals, ({ state, turns, failure }) => {
    const seconds = short((performance.now() - beganMs) / 1000);
    beganMs = performance.now();
    const result =
      turns === null
        ? `${failure} | | `
        : `${short(turns.longestMs)} | ${turns.longEvents} | ${turns.events}`;
    console.log(`| ${state} | ${result} | ${seconds} |`);
  });
}
