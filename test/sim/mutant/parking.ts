/** Planted bugs in parking and waking. */

import type { Mutant } from "./mutant.ts";

const NODE = "src/controller/parking/parking-node.ts";
const IDLENESS = "src/controller/parking/idleness.ts";
const ACTIVITY = "src/controller/parking/activity.ts";

export const PARKING_MUTANTS: readonly Mutant[] = [
  {
    name: "parks-with-live-broker",
    description: "the leader parks before the sessions of the brokers have ended",
    detectedBy: "parks-only-when-idle",
    patches: [{ file: IDLENESS, find: "brokers.some(({ fenced }) => !fenced)", replace: "false" }],
  },
  {
    name: "busy-follower-parks",
    description: "a follower parks although it has just served a client",
    detectedBy: "parks-only-when-idle",
    patches: [
      {
        file: IDLENESS,
        find: "if (leftMs > 0) return leftMs;",
        replace: "if (!parts.replica.isLeader) return 0; if (leftMs > 0) return leftMs;",
      },
    ],
  },
  {
    name: "leader-parks-alone",
    description: "the leader parks without telling the followers, which wake it again",
    detectedBy: "idle-cluster-parks",
    patches: [{ file: NODE, find: "{ ...request, stops: true }", replace: "request" }],
  },
  {
    name: "health-check-wakes",
    description: "a health check counts as activity",
    detectedBy: "idle-cluster-parks",
    patches: [{ file: ACTIVITY, find: 'request.read.what !== "cluster"', replace: "true" }],
  },
  {
    name: "stranger-wakes",
    description: "a request without a token counts as activity",
    detectedBy: "idle-cluster-parks",
    patches: [{ file: ACTIVITY, find: "return !context.requiresToken;", replace: "return true;" }],
  },
  {
    name: "parked-reply-is-behind",
    description: "a parked controller replies as of the record before its last one",
    detectedBy: "parked-replies-are-current",
    patches: [
      {
        file: "src/controller/parking/parked-controller.ts",
        find: "offset: endOffset - 1",
        replace: "offset: endOffset - 2",
      },
    ],
  },
  {
    name: "read-does-not-wake",
    description: "a parked controller refuses a read instead of waking",
    detectedBy: "request-wakes",
    patches: [
      {
        file: "src/controller/parking/parked-controller.ts",
        find: "if (this.#wakes(request, nowMs)) return null;",
        replace:
          'if (this.#wakes(request, nowMs)) return request.kind === "read" ? { kind: "not-controller", leaderId: -1, epoch: 0 } : null;',
      },
    ],
  },
  {
    name: "woken-sole-voter-waits",
    description: "a sole voter waits for others at a wake, although none was ever added",
    detectedBy: "request-wakes",
    knownSeed: 4,
    patches: [
      {
        file: "src/controller/repair/recovery/storage-monitor.ts",
        find: "ids.length === 0 && wasParked",
        replace: "false",
      },
    ],
  },
];
