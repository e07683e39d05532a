// One line of progress on the standard error, if that is a terminal. It needs no timer, so
// synchronous work can update it.

import { printable } from "./table.ts";

const INTERVAL_MS = 100;
const ERASE_LINE = "\r\x1b[K";

/** Null while no line is visible. */
let shown: { readonly step: string; readonly atMs: number } | null = null;

export function hasProgress(): boolean {
  return process.stderr.isTTY === true && process.env.TERM !== "dumb";
}

/**
 * Shows a step, and optionally how far it is: in percent with `total`, else as the count `done`.
 */
export function showProgress(step: string, done?: number, total?: number): void {
  const { stderr } = process;
  if (!hasProgress()) return;
  const atMs = performance.now();
  if (shown?.step === step && atMs - shown.atMs < INTERVAL_MS) return;
  shown = { step, atMs };
  const line = printable(step) + amountText(done, total);
  // A line that wraps cannot be erased.
  stderr.write(ERASE_LINE + line.slice(0, (stderr.columns || 80) - 1));
}

export function clearProgress(): void {
  if (shown !== null) process.stderr.write(ERASE_LINE);
  shown = null;
}

function amountText(done: number | undefined, total: number | undefined): string {
  if (done === undefined) return "";
  return total ? `: ${Math.min(100, Math.floor((100 * done) / total))}%` : `: ${done}`;
}
