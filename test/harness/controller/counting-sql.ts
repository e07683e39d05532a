import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import type { Row, SqlValue } from "../../../src/base/sql.ts";
import { unpackVersions } from "../../../src/state/table/linked-version.ts";

export class CountingSql extends NodeSql {
  statements = 0;
  rowsRead = 0;
  /**
   * The rows of the state table, which a statement returns as one value. Null until a caller starts
   * the count.
   */
  versionsRead: number | null = null;
  /**
   * The entries that were added to the index of `state_page` or removed from it. Cloudflare bills
   * them as rows.
   */
  indexRowsWritten = 0;
  /** The rows that searches for the end of a window have stepped over. Null like `versionsRead`. */
  versionsSearched: number | null = null;

  /**
   * An independent copy. It is a file without flushes, because SQLite limits a named database in
   * memory to 1 GiB.
   */
  copy(): CountingSql {
    const folder = mkdtempSync(join(tmpdir(), "quorate-copy-"));
    const path = join(folder, "copy.sqlite");
    this.exec(`VACUUM INTO '${path}'`);
    const copy = new CountingSql(path);
    copy.exec(
      "PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = EXCLUSIVE",
    );
    // The open file stays usable, and its space is freed however the process ends.
    rmSync(folder, { recursive: true });
    return copy;
  }

  override exec(statement: string, ...params: SqlValue[]): void {
    this.statements += 1;
    super.exec(statement, ...params);
    if (/^(INSERT OR IGNORE INTO|DELETE FROM) state_page /.test(statement))
      this.indexRowsWritten += Number(super.all("SELECT changes() AS count")[0]?.count);
  }

  override all(statement: string, ...params: SqlValue[]): Row[] {
    const rows = super.all(statement, ...params);
    this.statements += 1;
    this.rowsRead += rows.length;
    if (this.versionsSearched !== null && statement.includes("SELECT large FROM")) {
      const table = /FROM (\w+) WHERE key > /.exec(statement)?.[1];
      const window = `SELECT 1 FROM ${table} WHERE key > ? AND key < ? LIMIT ? + 1`;
      const [counted] = super.all(`SELECT count(*) AS count FROM (${window})`, ...params.slice(-3));
      this.versionsSearched += Number(counted?.count);
    }
    const packed = rows[0]?.packed;
    if (this.versionsRead !== null && packed instanceof Uint8Array)
      this.versionsRead += unpackVersions(packed, (_, bytes) => bytes).length;
    return rows;
  }
}
