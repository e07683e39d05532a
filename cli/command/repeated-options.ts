// Refuses an option that is given twice, where Commander would silently keep only the last value.

import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";
import { addConfig, addProperty } from "./arguments.ts";
import { CONNECTION_OPTIONS, commandsOf } from "./command-tree.ts";

/** These collect `name=value`, and a later value for the same name is meant to win. */
const COLLECTORS: readonly unknown[] = [addConfig, addProperty];

/**
 * Call this after all commands have been added. Options that collect their values may be repeated.
 * So may those of the connection, which lets a user override the ones in a shell alias.
 */
export function refuseRepeatedOptions(program: Command): void {
  // `format` runs in scripts that were written for kafka-storage.sh, where the last value wins.
  for (const command of commandsOf(program)) if (command.name() !== "format") refuseIn(command);
}

function refuseIn(command: Command): void {
  for (const option of command.options) {
    if (option.helpGroupHeading === CONNECTION_OPTIONS || COLLECTORS.includes(option.parseArg))
      continue;
    let previous: string | undefined;
    command.on(`option:${option.name()}`, (text?: string) => {
      if (previous !== undefined && text !== undefined && isDropped(option, previous, text))
        command.error(`error: option '${option.flags}' takes only one value, but was given twice`);
      previous = text;
    });
  }
}

/**
 * Whether the second text would replace the first. A list as the value proves nothing, so we try
 * whether the parser adds to its previous result.
 */
function isDropped({ variadic, parseArg, defaultValue }: Option, first: string, second: string) {
  if (variadic || first === second) return false;
  const replaces = (earlier: string, later: string): boolean =>
    parseArg === undefined ||
    isDeepStrictEqual(
      parseArg(later, parseArg(earlier, defaultValue)),
      parseArg(later, defaultValue),
    );
  return replaces(first, second) && replaces(second, first);
}
