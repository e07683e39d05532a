/** The command line of `npm run bench -- watch`. */

import { parseArgs } from "node:util";
import { defaultJsonPath } from "../json.ts";

/** Each case is a script in this folder. */
const CASES = ["new-topic", "broker-failure", "writer-wait"];
/** The idle replicas of each broker in `writer-wait`. */
export const FULL_REPLICAS = 3000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** Each case has its own default. */
    brokers: { type: "string" },
    /** Only for `broker-failure`. */
    partitions: { type: "string", default: "60000" },
    /** These three are only for `writer-wait`. */
    replicas: { type: "string", default: String(FULL_REPLICAS) },
    rounds: { type: "string", default: "3" },
    json: { type: "string", default: defaultJsonPath() },
    /** The remaining options are for `new-topic`, and `layout` also for `writer-wait`. */
    topics: { type: "string", default: "30" },
    /**
     * `miniflare`, or `processes` for self-hosted controllers. There all brokers use the gateway of
     * the active one, or with `spread` all three. By default `new-topic` uses Miniflare, and
     * `writer-wait` measures both.
     */
    layout: { type: "string" },
    spread: { type: "boolean", default: false },
    /** Kafka's default. */
    "heartbeat-ms": { type: "string", default: "2000" },
  },
});

for (const name of positionals)
  if (!CASES.includes(name)) throw new Error(`Unknown case ${name}. Allowed: ${CASES.join(", ")}.`);
if (![undefined, "miniflare", "processes"].includes(values.layout))
  throw new Error(`--layout takes miniflare or processes, not ${values.layout}`);

export const selectedCases = positionals.length > 0 ? positionals : CASES;
export { values };
