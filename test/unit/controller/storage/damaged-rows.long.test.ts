/**
 * Every bit of the stored values, and bits of the database file, is flipped without causing a wrong
 * answer.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { testFolder } from "../../../support/command.ts";
import { UNDETECTABLE, undetectedChanges } from "./damaged-rows.ts";
import { answersOf, smallDatabase, wrongAnswers } from "./small-database.ts";

test.each(Object.entries(UNDETECTABLE))(
  "no flipped bit in %s causes a wrong answer",
  (table, expected) => {
    expect(undetectedChanges(smallDatabase(), table, 1)).toEqual(expected);
  },
  600_000,
);

/** Small pages, so that the tables have inner pages with keys. */
const PAGE_BYTES = 512;
const FILE_HEADER_BYTES = 100;
const PAGE_HEADER_BYTES = 16;

/** All bits of the headers of pages, and a sample of the others that are in use. */
function* bitsToFlip(file: Uint8Array): Generator<number> {
  for (let bit = 8 * FILE_HEADER_BYTES; bit < 8 * file.length; bit++) {
    const i = bit >> 3;
    const isSampled = bit % 17 === 0 && file.subarray(i - 4, i + 4).some((byte) => byte !== 0);
    if (isSampled || i % PAGE_BYTES < PAGE_HEADER_BYTES) yield bit;
  }
}

test("a flipped bit in the file causes no wrong answer, unless it hides the last row of a table", () => {
  const path = join(testFolder(), "database");
  const original = new NodeSql(path);
  original.exec(`PRAGMA page_size = ${PAGE_BYTES}`);
  const expected = answersOf(smallDatabase(original))!;
  original.close();
  const file = new Uint8Array(readFileSync(path));
  const withoutLastRow = ["raft_batch WHERE base_offset = 11", "raft_snapshot WHERE key = 3"].map(
    (row) => {
      const sql = smallDatabase();
      sql.exec(`DELETE FROM ${row}`);
      return answersOf(sql)!;
    },
  );
  const wrongBits = [...bitsToFlip(file)].filter((bit) => {
    writeFileSync(path, file.with(bit >> 3, file[bit >> 3]! ^ (1 << (bit & 7))));
    const sql = new NodeSql(path);
    try {
      const answers = answersOf(sql);
      // A scrub does not follow every key of an inner page.
      const isWrong = (right: Map<string, string>) =>
        wrongAnswers(answers, right).some((name) => name !== "scrub");
      return [expected, ...withoutLastRow].every(isWrong);
    } catch (error) {
      return !String(error).includes("malformed database schema");
    } finally {
      sql.close();
    }
  });
  expect(wrongBits).toEqual([]);
}, 600_000);
