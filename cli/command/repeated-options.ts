// Refuses an option that is given twice, where Commander would silently keep only the last value.

import type { Command } from "commander";
import { addConfig } from "./arguments.ts";
import { CONNECTION_OPTIONS } from "./command-tree.ts";

/**
 * Call this after all options have been added. Options that collect their values may be repeated.
 * So may those of the connection, which lets a user override the ones in a shell alias.
 */
export function refuseRepeatedOptions(command: Command): void {
  for (const option of command.options) {
    if (option.helpGroupHeading === CONNECTION_OPTIONS || option.parseArg === addConfig) continue;
    let previous: string | undefined;
    command.on(`option:${option.name()}`, (text?: string) => {
      const isCollected = Array.isArray(command.getOptionValue(option.attributeName()));
      if (previous !== undefined && text !== previous && !isCollected)
        command.error(`error: option '${option.flags}' takes only one value, but was given twice`);
      previous = text;
    });
  }
}
