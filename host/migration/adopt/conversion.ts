// Swaps an Apache controller's files for Quorate's, or the reverse, for `--adopt` and `quorate
// migrate revert`. docs/internals/hosts.md describes the steps.

import { statSync } from "node:fs";
import { join } from "node:path";
import { present } from "../../../src/base/assert.ts";
import { META_PROPERTIES, setFenced } from "../../storage/data/meta-properties.ts";
import { METADATA_ENTRIES } from "../../storage/data/metadata-directory.ts";
import { completeReplacement, decideReplacement } from "../../storage/data/replacement.ts";

/**
 * meta.properties stays: without it, `kafka-storage.sh format --ignore-formatted` would create a
 * voter with an empty log.
 */
const ENTRIES = METADATA_ENTRIES.filter((entry) => entry !== META_PROPERTIES);

/**
 * Replaces a directory's controller files with the files that `write` creates, and returns the
 * folder with the old files. The directory is fenced during the swap, so no controller can start
 * and make either set outdated. After a crash, `completeWhileStopped` cleans up.
 */
export function convert(directory: string, write: (staging: string) => void): string {
  const aside = decideReplacement(directory, ENTRIES, (staging) => {
    write(staging);
    setFenced(directory, true);
  });
  completeReplacement(directory);
  setFenced(directory, false);
  return present(aside, "the directory had a controller");
}

/**
 * Throws if another user owns the directory, because their controller could not read our new files.
 */
export function requireOwnFiles(directory: string): void {
  const path = join(directory, META_PROPERTIES);
  const { uid } = statSync(path);
  if (uid === (process.getuid?.() ?? uid)) return;
  throw new Error(
    `${path} belongs to user ${uid}. Run the command as that user, for example with runuser, or change the owner of the directory and its files.`,
  );
}
