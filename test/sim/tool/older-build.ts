/**
 * The older build, which may still run on some controllers for minutes after a deployment: it uses
 * older versions of the peer requests, fetches little at a time, and fences and unfences brokers in
 * small batches.
 */

import type { Patch } from "./build.ts";

export const OLDER_BUILD: readonly Patch[] = [
  {
    file: "src/raft/raft-outbox.ts",
    find: "beginQuorumEpoch: 1,\n  endQuorumEpoch: 1,\n  fetch: 18,",
    replace: "beginQuorumEpoch: 0,\n  endQuorumEpoch: 0,\n  fetch: 17,",
  },
  {
    file: "src/raft/timeouts/timing.ts",
    find: "fetchMaxBytes: 8 * 1024 * 1024,",
    replace: "fetchMaxBytes: 2000,",
  },
];
