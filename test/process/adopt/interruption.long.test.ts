/**
 * Both conversions, interrupted before each of their changes. `test/kafka/replacement` shows that
 * Apache refuses a fenced directory.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readDocument } from "../../../host/controller/controller-file.ts";
import { completeWhileStopped } from "../../../host/controller/recovered-directory.ts";
import { adoptDirectory } from "../../../host/migration/adopt/adopt.ts";
import { isFenced } from "../../../host/storage/data/meta-properties.ts";
import {
  hasApacheLog,
  isMetadataDirectory,
} from "../../../host/storage/data/metadata-directory.ts";
import { hasReplacement } from "../../../host/storage/data/replacement.ts";
import { crashAt } from "../../support/crash.ts";
import { apacheController, type Controller, replicaIn, revert } from "./apache-controller.ts";

/** The program that would start from the directory. */
function ownerOf(file: Controller): string {
  const { metadataDirectory: directory } = file;
  // Without either, Apache would start with an empty log.
  expect(existsSync(join(directory, "meta.properties"))).toBe(true);
  if (isFenced(directory)) {
    expect(() => readDocument(file)).toThrow();
    return "neither";
  }
  expect(existsSync(join(directory, "__cluster_metadata-0"))).toBe(true);
  // Its completion would replace what the owner writes from now on.
  expect(hasReplacement(directory)).toBe(false);
  expect(isMetadataDirectory(directory)).toBe(!hasApacheLog(directory));
  return hasApacheLog(directory) ? "apache" : "quorate";
}

/** The steps of `quorate controller --adopt` before its start. */
async function adopt(file: Controller): Promise<void> {
  await completeWhileStopped(file.metadataDirectory);
  if (hasApacheLog(file.metadataDirectory)) await adoptDirectory(file);
}

const COMMANDS = { quorate: adopt, apache: (file: Controller) => revert(file) };

test.each([
  ["apache", "quorate", "quorate"],
  ["apache", "quorate", "apache"],
  ["quorate", "apache", "apache"],
  ["quorate", "apache", "quorate"],
] as const)(
  "after a crash at any step from %s to %s at most one of them can start, and the command for %s loses nothing",
  async (from, to, last) => {
    const owners: string[] = [];
    for (let step = 0, hasCrashed = true; hasCrashed; step++) {
      const file = apacheController({ endOffset: 33 });
      const metaPath = join(file.metadataDirectory, "meta.properties");
      const before = { ...replicaIn(file), meta: readFileSync(metaPath, "utf8") };
      await COMMANDS[from](file);
      hasCrashed = await crashAt(step, file.metadataDirectory, () => COMMANDS[to](file));
      owners.push(ownerOf(file));
      if (owners.at(-1) !== "neither") expect(before).toMatchObject(replicaIn(file));
      // The repetition is interrupted too, at other steps.
      await crashAt(step % 13, file.metadataDirectory, () => COMMANDS[last](file));
      ownerOf(file);
      await COMMANDS[last](file);
      expect(ownerOf(file)).toBe(last);
      expect({ ...replicaIn(file), meta: readFileSync(metaPath, "utf8") }).toEqual(before);
    }
    process.stdout.write(`From ${from} to ${to}: ${owners.length - 1} interruptions\n`);
    expect(owners.filter((owner, i) => owner !== owners[i - 1])).toEqual([from, "neither", to]);
  },
);
