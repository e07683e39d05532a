/**
 * The backup and the database of a cluster with every feature, as the build of one revision has
 * written them.
 */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { extractRevision, startQuorumOf } from "../../harness/previous-build.ts";
import { FEATURE_PROPERTIES, useEveryFeature } from "./every-feature.ts";

export const FIXTURES = join(import.meta.dirname, "../../fixtures/stored");

export function recordedRevisions(): string[] {
  return readdirSync(FIXTURES).filter((name) => name !== "records.jsonl");
}

/**
 * The bytes of the backup file. The fixture has its first line as it is, and the snapshot in
 * hexadecimal.
 */
export function recordedBackup(revision: string): Buffer {
  const [header, ...lines] = readFileSync(join(FIXTURES, revision, "backup.txt"), "utf8").split(
    "\n",
  );
  return Buffer.concat([Buffer.from(`${header}\n`), Buffer.from(lines.join(""), "hex")]);
}

/** The statements that create the database of the sole controller, whose id is 1. */
export function recordedDatabase(revision: string): string[] {
  return readFileSync(join(FIXTURES, revision, "database.sql"), "utf8")
    .split(";\n")
    .slice(0, -1);
}

/** Runs the build of a git revision, and writes its fixtures. Throws if they exist. */
export async function recordCluster(revision: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-recording-"));
  const { program } = extractRevision(revision, folder);
  const { quorate } = await startQuorumOf(program, { folder, properties: FEATURE_PROPERTIES });
  try {
    await useEveryFeature(quorate);
    const backup = join(folder, "backup");
    execFileSync(process.execPath, [
      program,
      "backup",
      backup,
      "--url",
      quorate.controller(1).baseUrl,
    ]);
    await quorate.controller(1).kill();
    const target = join(FIXTURES, revision);
    mkdirSync(target);
    writeFileSync(join(target, "backup.txt"), backupText(readFileSync(backup)));
    writeFileSync(join(target, "database.sql"), databaseText(quorate.databaseOf(1)));
  } finally {
    await quorate.close();
  }
}

function backupText(bytes: Buffer): string {
  const start = bytes.indexOf("\n") + 1;
  return (
    bytes.toString("utf8", 0, start) + bytes.toString("hex", start).replace(/.{1,128}/g, "$&\n")
  );
}

/** Includes the tables of workerd, which hold an object's keys and values, and its alarm. */
export function databaseText(path: string): string {
  const sql = new NodeSql(path);
  const entries = sql.all("SELECT type, name, sql FROM sqlite_schema WHERE sql NOT NULL");
  const statements = entries.flatMap(({ type, name, sql: create }) => {
    if (type !== "table") return [create];
    const values = sql.all(`PRAGMA table_info(${name})`).map((column) => `quote(${column.name})`);
    const rows = sql.all(`SELECT ${values} FROM ${name}`);
    return [create, ...rows.map((row) => `INSERT INTO ${name} VALUES (${Object.values(row)})`)];
  });
  sql.close();
  return `${statements.join(";\n")};\n`;
}
