/**
 * Damages the rows of a table in every way that one flipped bit or one lost row can, and compares
 * the answers.
 */

import type { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { SqlValue } from "../../../../src/base/sql.ts";
import { answersOf, wrongAnswers } from "./small-database.ts";

interface Change {
  readonly name: string;
  readonly statement: string;
  readonly params: SqlValue[];
}

/**
 * The changes of a table that cause a wrong answer. `stride` 1 flips every bit, a larger one only a
 * sample.
 */
export function undetectedChanges(sql: NodeSql, table: string, stride: number): string[] {
  const answers = (): Map<string, string> | null => {
    try {
      return answersOf(sql);
    } finally {
      sql.exec("ROLLBACK");
    }
  };
  sql.exec("PRAGMA ignore_check_constraints = ON; BEGIN");
  const expected = answers()!;
  return [...changesOf(sql, table, stride)].flatMap(({ name, statement, params }) => {
    sql.exec("BEGIN");
    sql.exec(statement, ...params);
    return wrongAnswers(answers(), expected).length === 0 ? [] : [name];
  });
}

function* changesOf(sql: NodeSql, table: string, stride: number): Generator<Change> {
  const columns = sql.all(`PRAGMA table_info(${table})`);
  const isRowid = ({ pk }: Record<string, SqlValue>) =>
    pk === 1 && columns.every((other) => other.pk !== 2);
  for (const { row_id: id, ...row } of sql.all(`SELECT rowid AS row_id, * FROM ${table}`)) {
    const where = `WHERE rowid = ${id}`;
    yield { name: `row ${id} deleted`, statement: `DELETE FROM ${table} ${where}`, params: [] };
    for (const column of columns) {
      const name = String(column.name);
      const values = [...flipsOf(name, row[name] ?? null, stride)];
      if (!isRowid(column)) values.push(...otherTypes(name, column.notnull === 0));
      for (const [expression, ...params] of values) {
        // A key that collides with another one replaces that row.
        const statement = `UPDATE OR REPLACE ${table} SET ${name} = ${expression} ${where}`;
        yield { name: `row ${id} ${name} = ${expression}`, statement, params };
      }
    }
  }
}

type Expression = [string, ...SqlValue[]];

function* flipsOf(column: string, value: SqlValue, stride: number): Generator<Expression> {
  if (typeof value === "number") {
    for (let bit = 0; bit < 64; bit += bit < 3 ? 1 : Math.min(stride, 20))
      yield [`(${column} | (1 << ${bit})) & ~(${column} & (1 << ${bit}))`];
  } else if (value !== null) {
    const bytes = new Uint8Array(Buffer.from(value));
    for (let bit = 0; bit < 8 * bytes.length; bit += stride) {
      const flipped = bytes.with(bit >> 3, bytes[bit >> 3]! ^ (1 << (bit & 7)));
      yield [typeof value === "string" ? "CAST(? AS TEXT)" : "?", flipped];
    }
  }
}

function otherTypes(column: string, isNullable: boolean): Expression[] {
  const values = [
    `CAST(${column} AS BLOB)`,
    `CAST(${column} AS TEXT)`,
    "'text'",
    "x''",
    "0.5",
    "0",
  ];
  return [...values, ...(isNullable ? ["NULL"] : [])].map((value) => [value]);
}

/**
 * For each table, the changes that a controller cannot notice by itself: the loss of the last row
 * of the log, and of the entry of a snapshot at which the log does not start.
 */
export const UNDETECTABLE: Readonly<Record<string, readonly string[]>> = {
  format: [],
  raft_election: [],
  raft_start: [],
  raft_epoch: [],
  raft_batch: ["row 11 deleted"],
  raft_snapshot: ["row 1 deleted", "row 3 deleted"],
  raft_snapshot_batch: [],
};
