/**
 * The data folders that the build of one revision has written. Each is stored as one text file,
 * with a heading before each of the folder's files, and the databases as SQL.
 */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { databaseText, FIXTURES, recordedRevisions } from "./recorded-cluster.ts";
import {
  FOLDER_KINDS,
  type FolderKind,
  fillFolder,
  readContents,
  runOnFolder,
} from "./sample-folders.ts";

const HEADING = /^==> (.+) <==\n/m;
/** A database's text includes its write-ahead log, and each start writes the other files again. */
const OMITTED = /-(wal|shm)$|^worker\.js$|\.capnp$/;

export function revisionsWithFolders(): string[] {
  return recordedRevisions().filter((revision) => existsSync(pathOf(revision, "npm-start", "txt")));
}

/** Writes the recorded folder to `data`. */
export function unpackFolder(revision: string, kind: FolderKind, data: string): void {
  const [, ...parts] = readFileSync(pathOf(revision, kind, "txt"), "utf8").split(HEADING);
  while (parts.length > 0) {
    const [name = "", text = ""] = parts.splice(0, 2);
    const path = join(data, name);
    const content = text.slice(0, -1);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, isDatabase(name) ? "" : content, { mode: 0o600 });
    if (!isDatabase(name)) continue;
    const sql = new NodeSql(path);
    sql.exec("PRAGMA synchronous = OFF");
    for (const statement of content.split(";\n").slice(0, -1)) sql.exec(statement);
    sql.close();
  }
}

/** The result of `readContents` with the build that has written the folder. */
export function recordedContents(revision: string, kind: FolderKind): unknown {
  // Earlier builds also had the kept properties in the list of clusters.
  const text = readFileSync(pathOf(revision, kind, "json"), "utf8");
  return JSON.parse(text, (name, value) => (name === "kept_properties" ? undefined : value));
}

/** Runs the checkout of a revision, and writes its fixtures. Throws if they exist. */
export async function recordFolders(revision: string, build: string): Promise<void> {
  for (const kind of FOLDER_KINDS) {
    const cwd = mkdtempSync(join(tmpdir(), "quorate-recording-"));
    const running = await runOnFolder({ kind, build, program: join(build, "cli/main.ts"), cwd });
    const contents = await fillFolder(running)
      .then(() => readContents(running))
      .finally(running.stop);
    const write = (extension: string, text: string): void =>
      writeFileSync(pathOf(revision, kind, extension), text, { flag: "wx" });
    write("txt", folderText(join(cwd, "data")));
    write("json", `${JSON.stringify(contents, null, 2)}\n`);
  }
}

function folderText(data: string): string {
  return readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !OMITTED.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort()
    .map((path) => {
      const text = isDatabase(path) ? databaseText(path) : readFileSync(path, "utf8");
      return `==> ${relative(data, path)} <==\n${text}\n`;
    })
    .join("");
}

function isDatabase(path: string): boolean {
  return path.endsWith(".sqlite");
}

function pathOf(revision: string, kind: FolderKind, extension: string): string {
  return join(FIXTURES, revision, `${kind}.${extension}`);
}
