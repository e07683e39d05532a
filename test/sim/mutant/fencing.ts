/** Planted bugs in the failure detector. */

import type { Mutant } from "./mutant.ts";

export const FENCING_MUTANTS: readonly Mutant[] = [
  {
    name: "closed-connections-ignored",
    detectedBy: "crash-is-detected",
    description: "a crashed broker keeps its partitions until its session ends",
    patches: [
      {
        file: "src/state/brokers/failure-detector.ts",
        find: "disconnection === null || graceMs === 0",
        replace: "disconnection === null || graceMs > 0",
      },
    ],
  },
  {
    name: "reconnection-ignored",
    detectedBy: "live-broker-stays",
    description: "a broker is fenced early although it fetches on a new connection",
    patches: [
      {
        file: "src/state/brokers/failure-detector.ts",
        find: " || this.contacts.hasReturned(disconnection)",
        replace: "",
      },
    ],
  },
  {
    name: "suspension-ignored",
    detectedBy: "heartbeats-keep-sessions",
    description: "a broker that closes its connections after a suspension is fenced early",
    patches: [
      {
        file: "src/state/brokers/broker-contacts.ts",
        find: "atMs - lastMs <= MAX_FETCH_GAP_MS && atMs - steadySinceMs >= SETTLING_MS",
        replace: "true",
      },
    ],
  },
  {
    name: "last-leader-fenced-early",
    detectedBy: "no-partition-offline-early",
    description: "a crashed broker also leaves the partitions that no other broker can lead",
    patches: [
      {
        file: "src/state/partitions/broker-removal.ts",
        find: "!hasOtherLeader(view, at.partition, brokerId)",
        replace: "false",
      },
    ],
  },
  {
    name: "first-return-ends-hold",
    detectedBy: "silence-is-held",
    description: "the other brokers are fenced as soon as the first one has returned",
    patches: [
      {
        file: "src/state/brokers/failure-detector.ts",
        find: "const RETURN_WAIT_MS = 30_000;",
        replace: "const RETURN_WAIT_MS = 1;",
      },
    ],
  },
  {
    name: "endless-hold",
    detectedBy: "hold-ends",
    description: "the brokers of an abandoned cluster are never fenced",
    patches: [
      {
        file: "src/state/brokers/failure-detector.ts",
        find: "expiryMs + brokerSilenceHoldMs",
        replace: "Infinity",
      },
    ],
  },
  {
    name: "registration-before-fencing",
    detectedBy: "hold-ends",
    description: "after a power loss a broker registers before the others are fenced",
    patches: [
      {
        file: "src/controller/active/broker-monitor.ts",
        find: "  detector.release(nowMs);\n",
        replace: "",
      },
    ],
  },
];
