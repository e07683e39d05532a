// Accepts options as the parsers of Kafka's tools do, so that existing scripts keep their meaning.

import { Command, type Option, type ParseOptionsResult } from "commander";

/** Of the tools that Quorate replaces, only kafka-storage.sh accepts abbreviated long options. */
const ABBREVIATING_COMMAND = "format";

/** A command that also accepts `-t=<value>` and `-override`. Its subcommands do the same. */
export class KafkaStyleCommand extends Command {
  override createCommand(name?: string): Command {
    return new KafkaStyleCommand(name);
  }

  override parseOptions(args: string[]): ParseOptionsResult {
    return super.parseOptions(this.commands.length === 0 ? withLongOptions(this, args) : args);
  }
}

/**
 * Gives each option its full name. Commander would keep the `=` of `-t=<value>` as a part of the
 * value.
 */
function withLongOptions(command: Command, args: readonly string[]): string[] {
  const rewritten: string[] = [];
  let isValue = false;
  for (const [index, argument] of args.entries()) {
    if (!isValue && argument === "--") return [...rewritten, ...args.slice(index)];
    const [, flag = "", assignment = ""] = /^(-[^=]+)(=.*)?$/s.exec(argument) ?? [];
    const option: Option | undefined = isValue ? undefined : findOption(command, flag);
    rewritten.push(option?.long === undefined ? argument : option.long + assignment);
    isValue = option?.required === true && assignment === "";
  }
  return rewritten;
}

function findOption(command: Command, flag: string): Option | undefined {
  const { options } = command;
  const exact = options.find(
    ({ short, long }) => short === flag || long === flag || long === `-${flag}`,
  );
  if (exact !== undefined || command.name() !== ABBREVIATING_COMMAND) return exact;
  // Match only Kafka's options, which all have a short form, so that ours cannot make an
  // abbreviation ambiguous.
  const matches = options.filter(
    ({ short, long }) => short !== undefined && long?.startsWith(flag),
  );
  return matches.length === 1 ? matches[0] : undefined;
}
