// Writes one metadata directory for each Apache Kafka controller.

import { join } from "node:path";
import { snapshotName } from "../../src/controller/api/snapshots.ts";
import { takeoverBatches, takeoverEpoch } from "../../src/controller/restore/takeover.ts";
import { NO_ELECTION } from "../../src/raft/storage/election-store.ts";
import { newVoters } from "../../workers/gateway/quorum/create-cluster.ts";
import { writeMetaProperties } from "../data/meta-properties.ts";
import { METADATA_FOLDER } from "../data/metadata-directory.ts";
import { createPrivateFolder, writePrivateFile } from "../secrets/private-files.ts";
import { directoryOf, type OutputOptions, outputTarget } from "./output-target.ts";
import type { Source } from "./source.ts";
import { fileParts, writeParts } from "./sources/batch-file.ts";
import type { Target } from "./target.ts";

/** Throws if the output exists. */
export function kafkaTarget(source: Source, options: OutputOptions): Target {
  return outputTarget(source, options, "Apache Kafka", async (staging, controllers) => {
    return { epoch: writeDirectories(staging, source, controllers), accessToken: null };
  });
}

/** Returns the new epoch. Kafka rebuilds the indexes and the epoch cache at its start. */
function writeDirectories(
  output: string,
  { clusterId, snapshot, highestEpoch, listenerName }: Source,
  controllers: Target["controllers"],
): number {
  const timestampMs = Date.now();
  const epoch = takeoverEpoch(highestEpoch, timestampMs);
  const voters = newVoters(controllers).map((voter) => ({ ...voter, listenerName }));
  const batches = takeoverBatches({ snapshotId: snapshot.id, epoch, timestampMs }, voters);
  const offset = String(snapshot.id.endOffset).padStart(20, "0");
  const { floor: _floor, ...kafkaFields } = NO_ELECTION;
  const election = JSON.stringify({ ...kafkaFields, leaderEpoch: epoch, data_version: 1 });
  for (const { id, directoryId } of voters) {
    const folder = join(directoryOf(output, id), METADATA_FOLDER);
    createPrivateFolder(folder);
    writeParts(join(folder, snapshotName(snapshot.id)), fileParts(snapshot.path));
    writeParts(join(folder, `${offset}.log`), batches);
    writePrivateFile(join(folder, "quorum-state"), election);
    writeMetaProperties(directoryOf(output, id), { clusterId, nodeId: id, directoryId });
  }
  return epoch;
}
