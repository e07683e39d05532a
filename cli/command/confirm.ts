// Asks the user to confirm a destructive change.

import { createInterface } from "node:readline/promises";
import { Option } from "commander";
import { printable } from "../../host/output/table.ts";
import { usageError } from "./exit-status.ts";

export interface ConfirmOptions {
  readonly yes?: boolean | undefined;
}

export function yesOption(): Option {
  return new Option("-y, --yes", "do not ask for confirmation");
}

/**
 * Returns with `--yes`, or if the user agrees on a terminal; throws otherwise. `effect` is a
 * sentence about the change.
 */
export async function confirm({ yes }: ConfirmOptions, effect: string): Promise<void> {
  if (yes) return;
  const { stdin: input, stderr: output } = process;
  if (!input.isTTY || !output.isTTY)
    throw usageError(`${printable(effect)} Add --yes to confirm. Nothing was changed.`);
  const terminal = createInterface({ input, output });
  // Ctrl-C and Ctrl-D close the interface.
  const closed = new Promise<string>((resolve) => terminal.once("close", () => resolve("")));
  const asked = terminal.question(`${printable(effect)} Continue? [y/N] `).catch(() => "");
  const answer = await Promise.race([asked, closed]);
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new Error("Nothing was changed.");
}
