// Replaces the controllers of a data folder or of a metadata directory, and keeps the former ones
// below `replaced`. One rename decides the replacement. After a crash, the next process that locks
// the folder completes it.

import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  createPrivateFolder,
  flush,
  makePrivate,
  writeDurableFile,
} from "../secrets/private-files.ts";
import { LOCK_FILE, tryLock } from "./kernel-lock.ts";

const STAGING = "restoring";
const DECIDED = "restored";
/**
 * In `DECIDED` until the former entries have moved. Its lines are their new folder, and their
 * paths.
 */
const JOURNAL = "set-aside";
/** In `DECIDED` until the replacement is complete. */
const INCOMPLETE = "incomplete";
/** Keeps the controllers of a folder from starting. */
const FORMER_VOTER = "former-voter";

/**
 * Decides to replace `entries`, which are paths in `folder`, by what `write` puts into a new
 * folder. Returns the folder to which they will move; null if none of them exists. Changes none of
 * them, so their controller can still run.
 */
export function decideReplacement(
  folder: string,
  entries: readonly string[],
  write: (staging: string) => void,
): string | null {
  const staging = join(folder, STAGING);
  createPrivateFolder(staging);
  // The lock of the folder itself may belong to a running controller.
  const lock = tryLock(staging);
  if (lock === null) throw new Error(`Another process is replacing the controllers in ${folder}.`);
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  const aside = join("replaced", `${time}-${randomBytes(3).toString("hex")}`);
  const former = [...entries, FORMER_VOTER];
  const hasFormer = former.some((entry) => existsSync(join(folder, entry)));
  try {
    for (const name of readdirSync(staging))
      if (name !== LOCK_FILE) rmSync(join(staging, name), { recursive: true, force: true });
    writeDurableFile(join(staging, INCOMPLETE), "");
    write(staging);
    writeDurableFile(join(staging, JOURNAL), [aside, ...former].join("\n"));
    makePrivate(staging);
    flushAll(staging);
    if (!hasReplacement(folder)) rmSync(join(folder, DECIDED), { recursive: true, force: true });
    renameSync(staging, join(folder, DECIDED));
  } catch (error) {
    rmSync(staging, { recursive: true, force: true });
    throw error;
  } finally {
    lock.release();
  }
  for (const changed of [folder, dirname(folder)]) flush(changed);
  return hasFormer ? join(folder, aside) : null;
}

/** Whether a replacement is decided and not complete. The folder may then have parts of both. */
export function hasReplacement(folder: string): boolean {
  return existsSync(join(folder, DECIDED, INCOMPLETE));
}

/**
 * Completes a decided replacement, if there is one. The caller holds the lock, and runs no
 * controller.
 */
export function completeReplacement(folder: string): void {
  if (!hasReplacement(folder)) return;
  const decided = join(folder, DECIDED);
  const journal = join(decided, JOURNAL);
  if (existsSync(journal)) {
    const [aside = "", ...entries] = readFileSync(journal, "utf8").split("\n");
    const present = entries.filter((entry) => existsSync(join(folder, entry)));
    if (present.length > 0) markFormerVoter(join(folder, aside));
    for (const entry of present) move(join(folder, entry), join(folder, aside, entry));
    rmSync(journal);
    flush(decided);
  }
  for (const name of readdirSync(decided))
    if (name !== INCOMPLETE && name !== LOCK_FILE) move(join(decided, name), join(folder, name));
  rmSync(decided, { recursive: true });
  flush(folder);
}

/** Keeps the controllers of a folder from starting again. Commands can still read them. */
export function markFormerVoter(folder: string): void {
  createPrivateFolder(folder);
  const text = "A recovery or a restore has replaced this quorum. It must not start again.\n";
  writeDurableFile(join(folder, FORMER_VOTER), text);
  flush(dirname(folder));
}

/** Why the controllers of a folder must not start; null if they may. */
export function formerVoterProblem(folder: string): string | null {
  if (!existsSync(join(folder, FORMER_VOTER))) return null;
  return `${folder} belongs to a quorum that a recovery or a restore has replaced, and cannot start again. It can be a source of \`quorate recover\`: see docs/operating/backup.md#recover.`;
}

/** Merges a folder with an existing one, which has the sockets of the host. */
function move(from: string, to: string): void {
  if (statSync(to, { throwIfNoEntry: false })?.isDirectory()) {
    for (const name of readdirSync(from)) move(join(from, name), join(to, name));
    return;
  }
  createPrivateFolder(dirname(to));
  renameSync(from, to);
  for (const changed of [dirname(to), dirname(dirname(to)), dirname(from)]) flush(changed);
}

function flushAll(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" }))
    if (name !== LOCK_FILE) flush(join(folder, name));
  flush(folder);
}
