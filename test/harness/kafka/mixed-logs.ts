/** Checks the logs in the folders of stopped Apache and Quorate controllers. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { type Batch, readBatches } from "../../../src/protocol/record-batch.ts";
import { SqlLog } from "../../../src/raft/storage/sql-log.ts";
import type { MixedVoter } from "./mixed-quorum.ts";

/**
 * Describes each log that ends before `endOffset`, or has other bytes below it than the longest
 * one.
 */
export function logDifferences(voters: readonly MixedVoter[], endOffset: number): string[] {
  const logs = voters.map((voter) => ({
    id: voter.id,
    batches: batchesOf(voter).filter(({ baseOffset }) => baseOffset < endOffset),
  }));
  const [longest] = logs.toSorted((a, b) => b.batches.length - a.batches.length);
  const expected = new Map(longest?.batches.map(({ baseOffset, bytes }) => [baseOffset, bytes]));
  return logs.flatMap(({ id, batches }) => {
    const end = (batches.at(-1)?.lastOffset ?? -1) + 1;
    if (end < endOffset) return `${id} has ${end} of ${endOffset} committed offsets`;
    const other = batches.find(
      ({ baseOffset, bytes }) =>
        Buffer.compare(bytes, expected.get(baseOffset) ?? Buffer.of()) !== 0,
    );
    return other ? `The logs of ${id} and ${longest?.id} differ at offset ${other.baseOffset}` : [];
  });
}

/**
 * The first line of each Apache controller about a record or a response that it could not handle,
 * whether it has exited or not.
 */
export function faultsIn(voters: readonly MixedVoter[]): string[] {
  return voters.flatMap(({ id, apache }) => {
    const [line] = apache.logText().match(/^.*Encountered .* fault.*$/m) ?? [];
    return line === undefined ? [] : `controller ${id} printed ${line}`;
  });
}

function batchesOf({ kind, quorate: { directory } }: MixedVoter): Batch[] {
  const files = (pattern: string, exclude: string[] = []): string[] =>
    globSync(pattern, { cwd: directory, exclude }).map((file) => join(directory, file));
  if (kind === "apache") {
    const segments = files("__cluster_metadata-0/*.log").sort();
    return segments.flatMap((file) => [...readBatches(readFileSync(file))]);
  }
  const [file] = files("**/storage/**/*.sqlite", ["**/metadata.sqlite", "**/quarantine"]);
  if (file === undefined) throw new Error(`${directory} has no database`);
  const sql = new NodeSql(file);
  const log = new SqlLog(sql);
  const bytes = log.read(log.startOffset, Number.MAX_SAFE_INTEGER, log.endOffset);
  sql.close();
  return [...readBatches(bytes)];
}
