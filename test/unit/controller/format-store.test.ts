/** The stored format document of a controller, and the version of its storage layout. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../cli/data/node-sql.ts";
import { SqlFormatStore } from "../../../src/controller/format-store.ts";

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

test("a controller refuses a storage layout of another build, and the error says what to do", () => {
  const sql = new NodeSql();
  const store = new SqlFormatStore(sql);
  store.save(DOCUMENT);
  sql.exec("UPDATE format SET version = 1");
  expect(() => store.load()).toThrow(
    "Cannot read the storage of another build: its layout has version 1, this build needs 4. Start the build that wrote it",
  );
});

test("the storage of a build without snapshots is taken over and marked", () => {
  const sql = new NodeSql();
  new SqlFormatStore(sql).save(DOCUMENT);
  sql.exec("UPDATE format SET version = 3");
  expect(new SqlFormatStore(sql).load()).toEqual(DOCUMENT);
  expect(sql.all("SELECT version FROM format")).toEqual([{ version: 4 }]);
});
