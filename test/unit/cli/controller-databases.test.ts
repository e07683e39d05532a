// The databases of a data folder move between the layouts for one process and for one process per controller.

import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { moveDatabases } from "../../../host/workerd/controller-databases.ts";

/** As workerd names them. */
const NAMES = [
  "a66054ee8947d08092d762534450d516d02c7c09a4ca79afa6764cb5b3a3e4ec",
  "457f2dbcd7261744122b3db53b8db41c8aead08cd0c62e770050f564709a4a47",
];
const OF_EARLIER_BUILD = [
  "b4cf6c7c51ddfaba7071222a05020fc5d50531b24fc5671b319d77944552f5ef",
  "19f9e415dc9a70873b22adc198abafe4569fc0dd6e0d0585253290f29b8e00f2",
];
const SUFFIXES = ["", "-wal", "-shm"];
let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "quorate-databases-"));
});

afterEach(() => rmSync(data, { recursive: true }));

const single = (index: number): string =>
  join(data, "single/storage/quorate-controller", `${NAMES[index]}.sqlite`);
const own = (index: number): string =>
  join(
    data,
    `processes/controller-${index + 1}/storage/quorate-controller`,
    `${NAMES[index]}.sqlite`,
  );
const earlier = (index: number): string =>
  join(data, "single/do/quorate-ControllerObject", `${OF_EARLIER_BUILD[index]}.sqlite`);

function write(pathOf: (index: number) => string): void {
  for (const index of [0, 1]) {
    mkdirSync(dirname(pathOf(index)), { recursive: true });
    for (const suffix of SUFFIXES) writeFileSync(pathOf(index) + suffix, `${index}${suffix}`);
  }
}

/** Asserts that the databases, and no others, are at the given paths. */
function expectAt(pathOf: (index: number) => string): void {
  const files = readdirSync(data, { recursive: true, encoding: "utf8" });
  expect(files.filter((name) => name.includes(".sqlite"))).toHaveLength(6);
  for (const index of [0, 1]) {
    for (const suffix of SUFFIXES) {
      expect(readFileSync(pathOf(index) + suffix, "utf8")).toBe(`${index}${suffix}`);
    }
  }
}

test.each([
  { from: single, processes: false, to: single },
  { from: single, processes: true, to: own },
  { from: own, processes: false, to: single },
  { from: own, processes: true, to: own },
  { from: earlier, processes: false, to: single },
  { from: earlier, processes: true, to: own },
])("databases move from $from.name to $to.name", ({ from, processes, to }) => {
  write(from);
  moveDatabases(data, [1, 2], processes);
  expectAt(to);
});

test.each([true, false])("an interrupted move is completed or undone", (processes) => {
  write(single);
  mkdirSync(dirname(own(0)), { recursive: true });
  renameSync(`${single(0)}-wal`, `${own(0)}-wal`);
  moveDatabases(data, [1, 2], processes);
  expectAt(processes ? own : single);
});

test.each([true, false])("a folder with the databases of two clusters is refused", (processes) => {
  write(single);
  write(own);
  expect(() => moveDatabases(data, [1, 2], processes)).toThrow(
    `Data folder ${data} contains two clusters. Move ${data}/single or ${data}/processes to another place`,
  );
});
