/** Inserts many rows with few statements, because a statement costs as much as a row. */

import { present } from "../../base/assert.ts";
import type { Sql, SqlValue } from "../../base/sql.ts";

interface BulkInsertOptions<T> {
  /** The statement without VALUES, such as `INSERT INTO log (offset, bytes)`. */
  readonly into: string;
  /** The text after the rows. With it, they can be a subquery of an UPDATE or a DELETE. */
  readonly suffix?: string;
  /** One row of the statement, such as `(?, ?, 0)`. A constant is cheaper than a parameter. */
  readonly row: string;
  /**
   * The numbers of rows per statement, descending to 1. Use few sizes, so that few statements are prepared, and at most 100
   * parameters per statement.
   */
  readonly sizes: readonly number[];
  /** The parameters of one row. */
  valuesOf(row: T): readonly SqlValue[];
}

export class BulkInsert<T> {
  readonly #statements: readonly { readonly size: number; readonly text: string }[];
  readonly #valuesOf: (row: T) => readonly SqlValue[];

  constructor({ into, suffix = "", row, sizes, valuesOf }: BulkInsertOptions<T>) {
    this.#statements = sizes.map((size) => ({
      size,
      text: `${into} VALUES ${Array(size).fill(row).join(", ")} ${suffix}`.trimEnd(),
    }));
    this.#valuesOf = valuesOf;
  }

  run(sql: Sql, rows: readonly T[]): void {
    let written = 0;
    for (const { size, text } of this.#statements) {
      for (; rows.length - written >= size; written += size) {
        const params: SqlValue[] = [];
        for (let i = written; i < written + size; i++) {
          params.push(...this.#valuesOf(present(rows[i], "rows are counted before")));
        }
        sql.exec(text, ...params);
      }
    }
  }
}
