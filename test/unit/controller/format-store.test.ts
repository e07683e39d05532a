/** The stored format document of a controller, and the version of its storage layout. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../host/storage/data/node-sql.ts";
import { SqlFormatStore } from "../../../src/controller/format-store.ts";
import { checksumOf } from "../../../src/raft/storage/verified-table.ts";
import { toPreviousLayout } from "../../support/previous-layout.ts";

const DOCUMENT = {
  clusterId: "AAAAAAAAAAAAAAAAAAAAAQ",
  controllers: [],
  metadataVersion: 30,
  features: {},
  accessToken: null,
};

test("the format document is written once and survives a restart", () => {
  const sql = new NodeSql();
  const store = new SqlFormatStore(sql);
  expect(store.load()).toBeNull();
  store.save(DOCUMENT);
  expect(new SqlFormatStore(sql).load()).toEqual(DOCUMENT);
  expect(() => store.save(DOCUMENT)).toThrow("Cannot format: this controller is already formatted");
});

test("a controller refuses the layout of a later build, and the error says what to do", () => {
  const sql = new NodeSql();
  new SqlFormatStore(sql).save(DOCUMENT);
  const checksum = checksumOf([6, JSON.stringify(DOCUMENT)]);
  sql.exec("UPDATE format SET version = 6, checksum = ?", checksum);
  sql.exec("ALTER TABLE format ADD COLUMN later TEXT");
  expect(() => new SqlFormatStore(sql)).toThrow(
    "Cannot read the storage of another build: its layout has version 6, this build needs 5. Start the build that wrote it",
  );
});

function previousStorage(version: number): NodeSql {
  const sql = new NodeSql();
  new SqlFormatStore(sql).save(DOCUMENT);
  toPreviousLayout(sql);
  sql.exec("UPDATE format SET version = ?", version);
  return sql;
}

test("a controller refuses a layout that is too old to be upgraded", () => {
  expect(() => new SqlFormatStore(previousStorage(1))).toThrow("its layout has version 1");
});

test.each([3, 4])("the storage of layout %i is taken over and marked", (version) => {
  const sql = previousStorage(version);
  expect(new SqlFormatStore(sql).load()).toEqual(DOCUMENT);
  expect(sql.all("SELECT version FROM format")).toEqual([{ version: 5 }]);
});
