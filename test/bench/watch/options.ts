/** The command line of `npm run bench -- watch`. */

import { parseArgs } from "node:util";

/** Each case is a script in this folder. */
const CASES = ["new-topic", "broker-failure"];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** Each case has its own default. */
    brokers: { type: "string" },
    /** Only for `broker-failure`. The remaining options are only for `new-topic`. */
    partitions: { type: "string", default: "60000" },
    topics: { type: "string", default: "30" },
    /**
     * Or `processes`, the self-hosted controllers: all brokers use the gateway of the active one,
     * or with `spread` all three.
     */
    layout: { type: "string", default: "miniflare" },
    spread: { type: "boolean", default: false },
    /** Kafka's default. */
    "heartbeat-ms": { type: "string", default: "2000" },
  },
});

for (const name of positionals)
  if (!CASES.includes(name)) throw new Error(`Unknown case ${name}. Allowed: ${CASES.join(", ")}.`);

export const selectedCases = positionals.length > 0 ? positionals : CASES;
export { values };
