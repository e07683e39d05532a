// Writes the snapshot from which the new controllers start. Equal sources give equal bytes, so an interrupted upload can continue.

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import type { MetadataRecord } from "../../src/protocol/metadata-record.ts";
import type { EpochEnd } from "../../src/raft/storage/raft-log.ts";
import { TOPIC_CONFIGS } from "../../src/state/configs/topic-config.ts";
import { applyBatch } from "../../src/state/metadata-writer.ts";
import {
  ConfigResource,
  type ConfigSetting,
  type MetadataView,
} from "../../src/state/model/metadata-view.ts";
import { snapshotBatches } from "../../src/state/snapshots/snapshot-batches.ts";
import { showProgress } from "../command/progress.ts";
import type { ReplayedCopy } from "./replay.ts";
import { fileParts, writeParts } from "./sources/batch-file.ts";

/** A checkpoint file. */
export interface FirstSnapshot {
  readonly id: EpochEnd;
  readonly path: string;
  readonly sizeBytes: number;
  /** In hexadecimal. */
  readonly sha256: string;
}

/** Brokers may have handed out producer ids that the source does not know. Two producers with one id would lose messages. */
const PRODUCER_ID_MARGIN = 1_000_000_000n;

export function writeFirstSnapshot(replayed: ReplayedCopy, path: string): FirstSnapshot {
  const { store, view, id } = replayed;
  applyBatch(store, { lastOffset: view.offset, records: corrections(view) });
  writeParts(path, encode(replayed));
  const hash = createHash("sha256");
  for (const { bytes } of fileParts(path)) hash.update(bytes);
  return { id, path, sizeBytes: statSync(path).size, sha256: hash.digest("hex") };
}

function* encode({ store, id, timestampMs, quorumRecords, epochAt }: ReplayedCopy) {
  const options = {
    ...id,
    lastTimestampMs: timestampMs,
    nowMs: timestampMs,
    quorumRecords,
    epochAt,
  };
  let sizeBytes = 0;
  for (const bytes of snapshotBatches(store, options)) {
    if (bytes === undefined) continue;
    sizeBytes += bytes.length;
    showProgress("Bytes of the new snapshot", sizeBytes);
    yield { bytes };
  }
}

/** Topic configs that Kafka has removed. They would make every later change of their topic's configs invalid (KAFKA-19851). */
export function unknownTopicConfigs(view: MetadataView): ConfigSetting[] {
  const known = new Set(TOPIC_CONFIGS.map(({ name }) => name));
  return [...view.configsOfType(ConfigResource.TOPIC)].filter(({ name }) => !known.has(name));
}

function corrections(view: MetadataView): MetadataRecord[] {
  const nextProducerId = view.nextProducerId() + PRODUCER_ID_MARGIN;
  return [
    // The registration of a former controller would block upgrades to levels that it does not support.
    ...view.controllers().map(({ controllerId }): MetadataRecord => {
      return { type: "unregisterController", version: 0, data: { controllerId } };
    }),
    ...unknownTopicConfigs(view).map((setting): MetadataRecord => {
      const data = { ...setting, resourceType: ConfigResource.TOPIC, value: null };
      return { type: "config", version: 0, data };
    }),
    { type: "producerIds", version: 0, data: { brokerId: -1, brokerEpoch: -1n, nextProducerId } },
  ];
}
