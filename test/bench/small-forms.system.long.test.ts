/** The benchmarks that need no JVM still run. `smoke.kafka.long.test.ts` has the others. */

import { test } from "vitest";
import { bench, expectNumbers } from "./small-forms.ts";

const TIMEOUT_MS = 1_800_000;

test.for([
  "large-clusters --ours --only leader-changes --topics 30 --rounds 1",
  "idle-elections --ours --smoke",
  "network --ours --smoke",
])("npm run bench -- %s has a number in each row", { timeout: TIMEOUT_MS }, (args, { signal }) =>
  expectNumbers(args, signal),
);

test.for([
  [
    "http --layout processes --read topic --connections 1 --rounds 1 --round-ms 200",
    "| processes | topic, committed |",
  ],
  ["cost 3-brokers --seconds 2 --controllers 1", "| 3-brokers |"],
  ["clusters --clusters 2 --controllers 1 --idle-seconds 1", "parked"],
  ["operations --brokers 6 --partitions 200 --seconds 2", "heartbeat"],
  ["rows --partitions 200", "| 30 | 1 to 64 | imported | restarts |"],
  ["regions --ours --smoke", "| Restarts after which the nearest member leads | 3 | 3 | – | – |"],
  ["start --rounds 1 --requests 32", "| Start with a new cluster |"],
  ["watch new-topic --brokers 3 --topics 1", "under Miniflare, 3 of 3 brokers on WebSockets"],
  [
    "watch new-topic --brokers 3 --topics 1 --layout processes",
    "on machines, 0 of 3 brokers on WebSockets",
  ],
  ["watch broker-failure --brokers 4 --partitions 100", "| It restarts and returns to its ISRs |"],
  ["watch writer-wait --replicas 10 --rounds 1", "| The same, and the supervisor restarts it"],
  ["etcd --rounds 1 --round-ms 200 --changes 1 --watchers 2", "| ms until 2 watching, GET watch |"],
])(
  "npm run bench -- %s prints its results",
  { timeout: TIMEOUT_MS },
  async ([args = "", line], context) => {
    context.expect(await bench(args, context.signal)).toContain(line);
  },
);
