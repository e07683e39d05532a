// Writes one metadata directory for each Apache Kafka controller.

import { takeoverBatches, takeoverEpoch } from "../../src/controller/restore/takeover.ts";
import { NO_ELECTION } from "../../src/raft/storage/election-store.ts";
import { newVoters } from "../../workers/gateway/quorum/create-cluster.ts";
import { writeMetaProperties } from "../storage/data/meta-properties.ts";
import { directoryOf, type OutputOptions, outputTarget } from "./output-target.ts";
import { writeKafkaLog } from "./replica-storage.ts";
import type { Source } from "./source.ts";
import { checkpointBatches } from "./sources/batch-file.ts";
import type { Target } from "./target.ts";

/** Throws if the output exists. */
export function kafkaTarget(source: Source, options: OutputOptions): Target {
  return outputTarget(source, options, "Apache Kafka", async (staging, controllers) => {
    return { epoch: writeDirectories(staging, source, controllers), accessToken: null };
  });
}

/** Returns the new epoch. */
function writeDirectories(
  output: string,
  { clusterId, snapshot, highestEpoch, listenerName }: Source,
  controllers: Target["controllers"],
): number {
  const timestampMs = Date.now();
  const epoch = takeoverEpoch(highestEpoch, timestampMs);
  const voters = newVoters(controllers).map((voter) => ({ ...voter, listenerName }));
  const batches = takeoverBatches({ snapshotId: snapshot.id, epoch, timestampMs }, voters);
  const snapshots = [{ id: snapshot.id, batches: () => checkpointBatches(snapshot.path) }];
  const election = { ...NO_ELECTION, leaderEpoch: epoch };
  for (const { id, directoryId } of voters) {
    writeKafkaLog(directoryOf(output, id), { start: snapshot.id, snapshots, batches, election });
    writeMetaProperties(directoryOf(output, id), { clusterId, nodeId: id, directoryId });
  }
  return epoch;
}
