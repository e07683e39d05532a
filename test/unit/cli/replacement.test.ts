/** The replacement of the controllers in a folder, interrupted before each of its changes. */

import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import {
  completeReplacement,
  decideReplacement,
  formerVoterProblem,
} from "../../../host/storage/data/replacement.ts";
import { testFolder } from "../../support/command.ts";
import { crashAt } from "../../support/crash.ts";

const ENTRIES = ["meta.properties", "quorate/storage"];

function write(folder: string, paths: readonly string[], text: string): void {
  for (const path of paths) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function contents(folder: string): string[] {
  return globSync("**/{meta.properties,database,lock}", { cwd: folder })
    .filter((path) => !path.startsWith("restoring") && statSync(join(folder, path)).isFile())
    .map(
      (path) =>
        `${path.replace(/^replaced\/[^/]+/, "replaced")} ${readFileSync(join(folder, path), "utf8")}`,
    )
    .sort();
}

test("after a crash at any step the folder has the former controller, or the new one and the former one below replaced", async () => {
  const files = ["meta.properties", "quorate/storage/database"];
  const outcomes = new Set<string>();
  for (let step = 0, hasCrashed = true; hasCrashed; step++) {
    const folder = testFolder();
    write(folder, [...files, "quorate/lock"], "old");
    hasCrashed = await crashAt(step, folder, () => {
      decideReplacement(folder, ENTRIES, (staging) => write(staging, files, "new"));
      completeReplacement(folder);
    });
    completeReplacement(folder);
    outcomes.add(contents(folder).join(", "));
    const folders = [
      folder,
      ...globSync("replaced/*", { cwd: folder }).map((one) => join(folder, one)),
    ];
    expect(folders.filter((one) => formerVoterProblem(one) === null)).toEqual([folder]);
  }
  expect([...outcomes]).toEqual([
    "meta.properties old, quorate/lock old, quorate/storage/database old",
    "meta.properties new, quorate/lock old, quorate/storage/database new, replaced/meta.properties old, replaced/quorate/storage/database old",
  ]);
});
