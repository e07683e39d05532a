/** The replacement of the controllers in a folder, interrupted before each of its renames and removals. */

import fs, { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import {
  completeReplacement,
  decideReplacement,
  formerVoterProblem,
} from "../../../cli/data/replacement.ts";
import { testFolder } from "../../support/command.ts";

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

/** Fails every change from the step with this number on, as if the process had ended. Returns whether it came that far. */
function crashAt(step: number, action: () => void): boolean {
  let steps = 0;
  const spies = (["renameSync", "rmSync"] as const).map((name) => {
    const original = fs[name] as (...args: unknown[]) => void;
    return vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      if (steps++ >= step) throw new Error("crash");
      original(...args);
    });
  });
  syncBuiltinESMExports();
  try {
    action();
  } catch (error) {
    if (steps <= step) throw error;
  } finally {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  }
  return steps > step;
}

test("after a crash at any step the folder has the former controller, or the new one and the former one below replaced", () => {
  const files = ["meta.properties", "quorate/storage/database"];
  const outcomes = new Set<string>();
  for (let step = 0, hasCrashed = true; hasCrashed; step++) {
    const folder = testFolder();
    write(folder, [...files, "quorate/lock"], "old");
    hasCrashed = crashAt(step, () => {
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
