/**
 * Metadata directories with the recorded log and checkpoints of Apache Kafka 4.3.1, and transfers
 * from them.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type TransferOptions, transfer } from "../../../host/restore/transfer.ts";
import {
  encodeControlRecord,
  type NewControlRecord,
} from "../../../src/protocol/control-record.ts";
import { encodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { type Batch, encodeBatch, readBatches } from "../../../src/protocol/record-batch.ts";
import { votersIn } from "../../../src/raft/membership/voter-set.ts";
import { testFolder } from "../../support/command.ts";
import { recordedBytes } from "../../unit/state/recorded-log.ts";

export const CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";
export const SEGMENT = "__cluster_metadata-0/00000000000000000000.log";
export const CHECKPOINT = "__cluster_metadata-0/00000000000000000457-0000000001.checkpoint";
const LOG = [...readBatches(recordedBytes("metadata.log.jsonl"))];
const LAST = LOG.at(-1) as Batch;
export const END = { endOffset: LAST.lastOffset + 1, epoch: LAST.leaderEpoch };
export const VOTERS = votersIn(LOG[0] as Batch) ?? [];

export interface DirectoryOptions {
  /** Where the recorded log is cut. */
  readonly endOffset?: number;
  /** Further batches. */
  readonly tail?: readonly (readonly NewRecord[])[];
  readonly tailEpoch?: number;
  /** Replaces each control record of the recorded log. */
  readonly control?: NewControlRecord;
  /** Further files, or other contents. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
}

export function kafkaDirectory(nodeId: number, options: DirectoryOptions = {}): string {
  const { endOffset = END.endOffset, tail = [], tailEpoch: leaderEpoch = END.epoch } = options;
  const batches = LOG.filter(({ lastOffset }) => lastOffset < endOffset).map((batch) => {
    if (!batch.control || options.control === undefined) return batch.bytes;
    const records = Array(batch.recordCount).fill(encodeControlRecord(options.control));
    const { baseOffset, leaderEpoch, timestampMs } = batch;
    return encodeBatch({ baseOffset, leaderEpoch, timestampMs, control: true, records });
  });
  let baseOffset = endOffset;
  for (const batch of tail) {
    const records = batch.map((record) => ({ key: null, value: encodeRecord(record) }));
    batches.push(encodeBatch({ baseOffset, leaderEpoch, timestampMs: 1, control: false, records }));
    baseOffset += records.length;
  }
  const directoryId = VOTERS.find(({ id }) => id === nodeId)?.directoryId ?? CLUSTER_ID;
  const root = testFolder();
  const files = {
    "meta.properties": `#\ncluster.id=${CLUSTER_ID}\ndirectory.id=${directoryId}\nnode.id=${nodeId}\n`,
    [SEGMENT]: Buffer.concat(batches),
    ...options.files,
  };
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(root, name, ".."), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

export function changeFile(path: string, change: (bytes: Buffer) => Uint8Array): void {
  writeFileSync(path, change(readFileSync(path)));
}

/** Executes a transfer from a single copy. Any other test may listen on the recorded ports. */
export async function execute(paths: string | string[], options: TransferOptions) {
  const lines: string[] = [];
  const accept = ["unverified", "source-running"] as const;
  const token = await transfer([paths].flat(), { accept, execute: true, ...options }, (line) =>
    lines.push(line),
  );
  return { token, lines };
}

/**
 * The lines and the error of a dry run, by default of a recovery. It accepts the same risks as
 * `execute`.
 */
export async function planOf(
  paths: readonly string[],
  options: Pick<TransferOptions, "broker" | "recovery"> = {
    recovery: { clientOf: (url) => new QuorateClient({ url }) },
  },
) {
  const lines: string[] = [];
  const all = { data: testFolder(), accept: ["unverified", "source-running"], ...options } as const;
  const error = await transfer(paths, all, (line) => lines.push(line)).catch(
    (cause: Error) => cause.message,
  );
  return { lines, error };
}
