// Replaces the controllers' files in a data folder or metadata directory, as after a restore, in a
// way that survives a crash at any point:
// 1. `decideReplacement` writes the new files to `restoring`, and renames it to `restored`. This
//    rename is the commit point, after which the replacement is "decided".
// 2. `completeReplacement` moves the old files under `replaced`, and the new files into place. If
//    it is interrupted, the next start runs it again.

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
 * A file in `DECIDED` that exists until the old entries have moved. Its first line is their
 * destination, and the other lines are their paths.
 */
const JOURNAL = "set-aside";
/** A marker file in `DECIDED` that exists until the replacement is complete. */
const INCOMPLETE = "incomplete";
/** Keeps the controllers of a folder from starting. */
const FORMER_VOTER = "former-voter";

/**
 * Commits to replacing `entries`, which are paths in `folder`, with the files that `write` creates.
 * The entries are not touched yet, so their controller may still be running. Returns the folder to
 * which they will move, or null if none exists.
 */
export function decideReplacement(
  folder: string,
  entries: readonly string[],
  write: (staging: string) => void,
): string | null {
  const staging = join(folder, STAGING);
  createPrivateFolder(staging);
  // Lock only the staging folder, because a running controller may hold the lock on `folder`.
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

/** Whether a replacement is decided but incomplete. The folder may then mix old and new files. */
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
  return `${folder} belongs to a quorum that a recovery or a restore has replaced, and cannot start again. It can be a source of \`quorate recover\`: see docs/operating/recovery.md.`;
}

/**
 * Moves a file or folder. An existing folder is merged into, since it may hold the host's sockets.
 */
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
