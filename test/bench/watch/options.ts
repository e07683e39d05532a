/** The command line of `npm run bench -- watch`. */

import { parseArgs } from "node:util";

/** Each case is a script in this folder. */
const CASES = ["new-topic", "broker-failure", "writer-wait"];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** Each case has its own default. */
    brokers: { type: "string" },
    /** Only for `broker-failure`. */
    partitions: { type: "string", default: "60000" },
    /** These two are only for `writer-wait`. The first counts the idle replicas of each broker. */
    replicas: { type: "string", default: "3000" },
    rounds: { type: "string", default: "3" },
    /** The remaining options are for `new-topic`, and `layout` also for `writer-wait`. */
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
