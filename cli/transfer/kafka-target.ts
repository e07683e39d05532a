// Writes one metadata directory for each Apache Kafka controller.

import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { snapshotName } from "../../src/controller/api/snapshots.ts";
import { takeoverBatches, takeoverEpoch } from "../../src/controller/restore/takeover.ts";
import { NO_ELECTION } from "../../src/raft/storage/election-store.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { newVoters } from "../../workers/gateway/quorum/create-cluster.ts";
import { createPrivateFolder, writePrivateFile } from "../secrets/private-files.ts";
import type { Source } from "./source.ts";
import { fileParts, writeParts } from "./sources/batch-file.ts";
import { METADATA_FOLDER } from "./sources/kafka-directory.ts";
import { freeIds, type Target, type TargetOptions } from "./target.ts";

export interface KafkaOptions extends Pick<TargetOptions, "controllers"> {
  readonly output: string;
}

/** Throws if the output exists. By default the controllers get the addresses of the former ones, and their ids if no broker has one. */
export function kafkaTarget(
  source: Source,
  { output, controllers = successorsOf(source) }: KafkaOptions,
): Target {
  if (existsSync(output)) throw new Error(`${output} exists. Use --output for a new folder.`);
  if (controllers.length === 0) throw new Error("The source has no voters. Use --controllers.");
  return {
    description: `directories of Apache Kafka controllers in ${output}`,
    controllers,
    async write() {
      createPrivateFolder(dirname(output));
      const staging = mkdtempSync(`${resolve(output)}.part-`);
      try {
        const epoch = writeDirectories(staging, source, controllers);
        renameSync(staging, output);
        const message = `Wrote all controllers with epoch ${epoch}. Use ${join(output, "controller-<id>")} as the log.dirs of each, and do not format it.`;
        return { message, accessToken: null };
      } finally {
        rmSync(staging, { recursive: true, force: true });
      }
    },
  };
}

function successorsOf(source: Source): Target["controllers"] {
  const ids = freeIds(
    source.controllers.map(({ id }) => id),
    source,
  );
  return source.controllers.map((former, index) => ({ ...former, id: ids[index] ?? former.id }));
}

/** Returns the new epoch. Kafka rebuilds the indexes and the epoch cache at its start. */
function writeDirectories(
  output: string,
  { clusterId, snapshot, highestEpoch }: Source,
  controllers: Target["controllers"],
): number {
  const timestampMs = Date.now();
  const epoch = takeoverEpoch(highestEpoch, timestampMs);
  const voters = newVoters(controllers);
  const batches = takeoverBatches({ snapshotId: snapshot.id, epoch, timestampMs }, voters);
  const offset = String(snapshot.id.endOffset).padStart(20, "0");
  const { floor: _floor, ...kafkaFields } = NO_ELECTION;
  const election = JSON.stringify({ ...kafkaFields, leaderEpoch: epoch, data_version: 1 });
  for (const { id, directoryId } of voters) {
    const folder = join(output, `controller-${id}`, METADATA_FOLDER);
    createPrivateFolder(folder);
    writeParts(join(folder, snapshotName(snapshot.id)), fileParts(snapshot.path));
    writeParts(join(folder, `${offset}.log`), batches);
    writePrivateFile(join(folder, "quorum-state"), election);
    const meta = {
      version: "1",
      "cluster.id": clusterId,
      "node.id": String(id),
      "directory.id": directoryId,
    };
    writePrivateFile(join(folder, "../meta.properties"), propertiesText(Object.entries(meta)));
  }
  return epoch;
}
