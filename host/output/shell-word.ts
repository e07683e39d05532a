// Quotes the arguments of the commands that Quorate prints for the user to paste.

import { printable } from "./table.ts";

/** Quotes the text for a POSIX shell if that is necessary, and escapes control characters. */
export function shellWord(text: string): string {
  return /^[\w./:@=,+-]+$/.test(text) ? text : `'${printable(text).replaceAll("'", "'\\''")}'`;
}
