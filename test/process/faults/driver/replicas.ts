/**
 * Compares the databases of the stopped controllers: all must have the same log and the same state.
 */

import { createHash } from "node:crypto";
import { globSync } from "node:fs";
import { join } from "node:path";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { Row, Sql } from "../../../../src/base/sql.ts";
import { complete } from "../../../../src/base/steps.ts";
import { readBatches } from "../../../../src/protocol/record-batch.ts";
import { stateDigest } from "../../../../src/state/snapshots/state-digest.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { storeState } from "../../../support/store-state.ts";
import { committedOffset, type Run, retry } from "./run.ts";

const BOUNDS = "SELECT min(base_offset) AS start, max(last_offset) AS last FROM raft_batch";
const EVERYTHING = { start: "", end: "~" };
const LOG = `SELECT bytes FROM raft_batch
  WHERE last_offset >= ? AND base_offset <= ? ORDER BY base_offset`;

/** The database of one controller. */
export interface Replica {
  readonly id: number;
  readonly sql: Sql;
}

/**
 * Kills all processes when every voter has the whole log. Describes the differences between their
 * databases, and missing committed records.
 */
export async function killAndCompare({ quorate, cluster }: Run): Promise<string[]> {
  const committed = await committedOffset(quorate);
  await retry(async () => {
    const { data } = await quorate.get<{ data: { lag: number }[] }>("/quorum/voters");
    if (data.some(({ lag }) => lag !== 0)) throw new Error("not every voter has caught up");
  });
  await Promise.all(cluster.brokerIds.map((id) => cluster.broker(id).stop()));
  await Promise.all(quorate.controllers.map((controller) => controller.kill()));
  const replicas = quorate.controllers.map(({ id }) => {
    const folder = join(quorate.dataPath, `controller-${id}`);
    const exclude = ["**/metadata.sqlite", "**/quarantine"];
    const [file] = globSync("**/storage/**/*.sqlite", { cwd: folder, exclude });
    if (file === undefined) throw new Error(`controller ${id} has no database`);
    const sql = new NodeSql(join(folder, file));
    storeState(sql);
    return { id, sql };
  });
  const differences = compareReplicas(replicas, committed);
  for (const { sql } of replicas) sql.close();
  return differences;
}

/**
 * Compares the common part of the logs, which must include all committed records, and the state at
 * its end.
 */
export function compareReplicas(replicas: readonly Replica[], committed: number): string[] {
  const ends = replicas.map(({ sql }) => Number(sql.all(BOUNDS)[0]?.last ?? -1));
  const short = replicas.flatMap(({ id }, index) => {
    const end = (ends[index] ?? -1) + 1;
    return end < committed ? [`${id} has ${end} of ${committed} committed offsets`] : [];
  });
  if (short.length > 0) return short;
  const start = Math.max(...replicas.map(({ sql }) => Number(sql.all(BOUNDS)[0]?.start ?? 0)));
  const last = Math.min(...ends);
  return [
    ...compare(replicas, `The logs from ${start} to ${last}`, (sql) => batches(sql, start, last)),
    ...compare(replicas, `The states at ${last}`, (sql) =>
      (start === 0 ? rowsAt : digestAt)(sql, last),
    ),
  ];
}

/** The batches between these offsets. Replicas may store them in different rows. */
function batches(sql: Sql, start: number, last: number): readonly Row[] {
  return sql
    .all(LOG, start, last)
    .flatMap(({ bytes }) => [...readBatches(bytes as Uint8Array)])
    .filter(({ baseOffset, lastOffset }) => baseOffset >= start && lastOffset <= last)
    .map(({ bytes }) => ({ bytes: Buffer.from(bytes).toString("hex") }));
}

/** Reads through the store, because replicas may have written their rows at different times. */
function rowsAt(sql: Sql, offset: number): readonly Row[] {
  const rows = new SqlVersionedStore(sql).scan(EVERYTHING, offset, Number.MAX_SAFE_INTEGER);
  return rows.map((row) => ({ ...row, value: Buffer.from(row.value).toString("hex") }));
}

/**
 * The rows of a state that was loaded from a snapshot have other offsets, also within their values.
 */
function digestAt(sql: Sql, offset: number): readonly Row[] {
  return [{ digest: complete(stateDigest(new SqlVersionedStore(sql), offset)) }];
}

function compare(
  replicas: readonly Replica[],
  what: string,
  rowsOf: (sql: Sql) => readonly Row[],
): string[] {
  const digests = replicas.map(({ sql }) => digest(rowsOf(sql)));
  if (new Set(digests).size === 1) return [];
  const byId = replicas.map(({ id }, index) => `${id} has ${digests[index]}`);
  return [`${what} differ: ${byId.join("; ")}`];
}

function digest(rows: readonly Row[]): string {
  const hash = createHash("sha256");
  for (const row of rows) hash.update(JSON.stringify(row));
  return `${rows.length} rows, ${hash.digest("hex")}`;
}
