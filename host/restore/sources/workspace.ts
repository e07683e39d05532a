// The temporary files of a command. They contain secrets, so only their owner can open the folder.

import { copyFileSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { copyOpenDatabase, NodeSql } from "../../storage/databases/node-sql.ts";

export class Workspace {
  readonly #folder = mkdtempSync(join(tmpdir(), "quorate-transfer-"));
  readonly #databases: NodeSql[] = [];
  #files = 0;

  /** The path of a file that does not exist. */
  newPath(): string {
    return join(this.#folder, String(++this.#files));
  }

  /**
   * Opens an empty database, or a copy of `original`. SQLite would write to the original if we
   * opened it.
   */
  openDatabase(original?: string, { isInUse = false } = {}): NodeSql {
    const path = this.newPath();
    if (original !== undefined && isInUse) copyOpenDatabase(original, path);
    for (const suffix of original === undefined || isInUse ? [] : ["", "-wal"]) {
      if (existsSync(original + suffix)) copyFileSync(original + suffix, path + suffix);
    }
    const sql = new NodeSql(path);
    this.#databases.push(sql);
    sql.exec("PRAGMA synchronous = OFF");
    return sql;
  }

  /** Closes the databases and deletes all files. */
  remove(): void {
    for (const sql of this.#databases.splice(0)) sql.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  [Symbol.dispose](): void {
    this.remove();
  }
}
