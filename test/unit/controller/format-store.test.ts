/** The stored format document of a controller, and the version of its storage layout. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { checksumOf } from "../../../src/base/verified-table.ts";
import { SqlFormatStore } from "../../../src/controller/storage/format-store.ts";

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

test.each([
  [5, "an older"],
  [7, "a newer"],
])("a controller refuses storage version %i, and names the way out", (version, age) => {
  const sql = new NodeSql();
  new SqlFormatStore(sql).save(DOCUMENT);
  const checksum = checksumOf([version, JSON.stringify(DOCUMENT)]);
  sql.exec("UPDATE format SET version = ?, checksum = ?", version, checksum);
  sql.exec("ALTER TABLE format ADD COLUMN other TEXT");
  expect(() => new SqlFormatStore(sql)).toThrow(
    `Unsupported storage version ${version}: the data was written by ${age} build, and this one needs version 6. Use that build. To change builds, run \`quorate backup\` with it, and then \`quorate restore\` with this one into an empty folder or deployment.`,
  );
});

test("storage of a version without checksums is refused, and not reported as damaged", () => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE format (id INTEGER PRIMARY KEY, version INTEGER, document TEXT)");
  sql.exec("INSERT INTO format VALUES (0, 4, ?)", JSON.stringify(DOCUMENT));
  expect(() => new SqlFormatStore(sql)).toThrow("Unsupported storage version 4");
});
