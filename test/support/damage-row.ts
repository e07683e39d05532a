/** Damages the log of a controller. */

import type { Sql } from "../../src/base/sql.ts";

/** Changes one byte of the last record in the row at `baseOffset`. A second call restores it. */
export function damageRow(sql: Sql, baseOffset: number): void {
  const [row] = sql.all("SELECT bytes FROM raft_batch WHERE base_offset = ?", baseOffset);
  const bytes = Uint8Array.from(row!.bytes as Uint8Array);
  bytes[bytes.length - 2]! ^= 1;
  sql.exec("UPDATE raft_batch SET bytes = ? WHERE base_offset = ?", bytes, baseOffset);
}
