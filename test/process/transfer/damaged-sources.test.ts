/** Backups and data folders with flipped bits, as sources of a restore. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readSource, type Source } from "../../../host/restore/source.ts";
import { readBackupFile } from "../../../host/restore/sources/backup-file.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { findDatabase } from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { encodeControlRecord } from "../../../src/protocol/control-record.ts";
import { encodeBatch } from "../../../src/protocol/record-batch.ts";
import { encodeBackupHeader } from "../../../workers/gateway/backup/backup-header.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { CLUSTER_ID, execute, kafkaDirectory } from "./kafka-files.ts";

const CHECKPOINT = Buffer.concat(
  (["snapshotHeader", "snapshotFooter"] as const).map((type, baseOffset) => {
    const records = [encodeControlRecord({ type, data: {} })];
    return encodeBatch({ baseOffset, leaderEpoch: 3, timestampMs: 0, control: true, records });
  }),
);
const FIELDS = {
  cluster_id: CLUSTER_ID,
  end_offset: 457,
  epoch: 3,
  size_bytes: CHECKPOINT.length,
  timestamp_ms: 1,
  is_authentication_required: true,
};

test("a backup with any flipped bit is refused", () => {
  const path = join(testFolder(), "backup");
  const isAccepted = (bytes: Uint8Array): boolean => {
    // ext4 flushes a file that was truncated and written again.
    rmSync(path, { force: true });
    writeFileSync(path, bytes);
    try {
      return [...(readBackupFile(path).snapshot?.batches() ?? [])].length > 0;
    } catch (error) {
      expect((error as Error).message).toMatch(/is damaged|is not a Quorate backup/);
      return false;
    }
  };
  const backup = new Uint8Array(Buffer.concat([encodeBackupHeader(FIELDS), CHECKPOINT]));
  const bits = Array.from({ length: 8 * backup.length }, (_, bit) => bit);
  const flipped = (bit: number) => backup.with(bit >> 3, backup[bit >> 3]! ^ (1 << (bit & 7)));
  expect(isAccepted(backup)).toBe(true);
  expect(bits.filter((bit) => isAccepted(flipped(bit)))).toEqual([]);
});

test("a backup without a checksum in its header is read, with a note", () => {
  const path = join(testFolder(), "backup");
  const header = JSON.stringify({ format: "quorate-backup", version: 1, ...FIELDS });
  writeFileSync(path, Buffer.concat([Buffer.from(`${header}\n`), CHECKPOINT]));
  expect(readBackupFile(path)).toMatchObject({
    end: { endOffset: 457, epoch: 3 },
    notes: [expect.any(String), expect.stringContaining("has no checksum")],
  });
});

test("a line break in a name of the source does not begin a line of the output", () => {
  const data = { name: "a\nWrote all controllers", featureLevel: 1 };
  const source = kafkaDirectory(1, { tail: [[{ type: "featureLevel", version: 0, data }]] });
  expect(
    quorate(["migrate", "import", source, "--data", join(testFolder(), "data")]),
  ).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^Unsupported a\?Wrote all controllers=1\. Allowed: 0 to 0\. /m),
  });
});

async function dataFolder(): Promise<string> {
  const data = join(testFolder(), "data");
  await execute(kafkaDirectory(1), { data });
  return data;
}

function change(data: string, id: number, step: (sql: NodeSql) => void): void {
  const sql = new NodeSql(findDatabase(data, id)!);
  step(sql);
  sql.close();
}

const damageLog = (sql: NodeSql): void =>
  sql.exec("UPDATE raft_batch SET bytes = zeroblob(length(bytes)) WHERE control = 0");

function read(data: string): Promise<Source> {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  return readSource([data], [], workspace);
}

test("a data folder is read from its intact controllers, and needs a majority of them to be verified", async () => {
  const data = await dataFolder();
  const { sha256 } = (await read(data)).snapshot;
  const summary = async () => {
    const { snapshot, risks, lines } = await read(data);
    const isVerified = risks.every(({ name }) => name !== "unverified");
    return [snapshot.sha256, isVerified, lines.filter((line) => line.includes("Damaged")).length];
  };
  change(data, 1, damageLog);
  expect(await summary()).toEqual([sha256, true, 1]);
  change(data, 2, (sql) => sql.exec("DELETE FROM raft_snapshot_batch WHERE position = 0"));
  change(data, 3, (sql) => sql.exec("DROP TABLE state_end; CREATE TABLE state_end (other)"));
  expect(await summary()).toEqual([sha256, false, 2]);
  change(data, 3, damageLog);
  await expect(read(data)).rejects.toThrow("Damaged log: the row at offset");
});
