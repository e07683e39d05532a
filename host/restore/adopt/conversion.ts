// Exchanges the files of one kind of controller for those of the other kind.
// docs/internals/hosts.md describes the steps.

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
 * Replaces the controller of a directory by what `write` puts into a new folder, and returns the
 * folder with the former files. No controller starts from before the decision until the last file
 * is in place, so neither side can become outdated. `completeWhileStopped` ends an interrupted
 * call.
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

/** The new files are private, so the controller of another user could not read them. */
export function requireOwnFiles(directory: string): void {
  const path = join(directory, META_PROPERTIES);
  const { uid } = statSync(path);
  if (uid === (process.getuid?.() ?? uid)) return;
  throw new Error(
    `${path} belongs to user ${uid}. Run the command as that user, for example with runuser, or change the owner of the directory and its files.`,
  );
}
