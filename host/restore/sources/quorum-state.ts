// Kafka's file quorum-state: the epoch, the leader and the vote of a replica. A static quorum has
// version 0, without a directory id.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { isUuid, ZERO_UUID } from "../../../src/base/uuid.ts";
import type { ElectionState } from "../../../src/raft/storage/election-store.ts";
import { writeDurableFile } from "../../storage/secrets/private-files.ts";

export const QUORUM_STATE = "quorum-state";

const ID_OR_EPOCH = v.pipe(v.number(), v.integer(), v.minValue(-1), v.maxValue(2 ** 31 - 1));
const CONTENT = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    leaderId: ID_OR_EPOCH,
    leaderEpoch: ID_OR_EPOCH,
    votedId: ID_OR_EPOCH,
    votedDirectoryId: v.optional(v.pipe(v.string(), v.check(isUuid)), ZERO_UUID),
    data_version: v.picklist([0, 1]),
  }),
);
const STATIC_VOTERS = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ currentVoters: v.array(v.object({ voterId: ID_OR_EPOCH })) }),
);

function textIn(folder: string): string {
  const path = join(folder, QUORUM_STATE);
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/**
 * Reads the file in the log's `folder`. Null if it is missing, damaged or of an unknown version.
 */
export function readQuorumState(folder: string): ElectionState | null {
  const parsed = v.safeParse(CONTENT, textIn(folder));
  if (!parsed.success) return null;
  const { data_version: _version, ...election } = parsed.output;
  return { ...election, floor: null };
}

/** Empty unless the file has version 0 and its node has controller.quorum.voters. */
export function readStaticVoterIds(folder: string): number[] {
  const parsed = v.safeParse(STATIC_VOTERS, textIn(folder));
  return parsed.success ? parsed.output.currentVoters.map(({ voterId }) => voterId) : [];
}

/** Writes version 1, which Kafka 3.9 and later read in a static quorum too. */
export function writeQuorumState(folder: string, election: ElectionState): void {
  const { floor: _floor, ...fields } = election;
  writeDurableFile(join(folder, QUORUM_STATE), JSON.stringify({ ...fields, data_version: 1 }));
}
