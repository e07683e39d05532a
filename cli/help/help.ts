// Adds the groups, the examples and the exit statuses to the help of all commands.

import { type Command, Help } from "commander";
import { CONNECTION_OPTIONS, commandsOf, fullNameOf } from "../command/command-tree.ts";
import { EXIT_MEANINGS } from "../command/exit-status.ts";
import { EXAMPLES, FIRST_EXAMPLES, OWN_STATUSES, TASKS } from "./tasks.ts";

/** Completes the help. Call it after all commands are added. */
export function withHelp(program: Command): Command {
  const order = Object.values(TASKS).flat();
  // The help lists commands and groups in this order.
  (program.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  for (const command of program.commands) {
    const [task] = Object.entries(TASKS).find(([, names]) => names.includes(command.name())) ?? [];
    if (task !== undefined) command.helpGroup(`${task}:`);
  }
  program
    .commandsGroup("Other commands:")
    .helpCommand("help [command]", "show the help of a command");
  for (const command of commandsOf(program)) {
    command.configureHelp({ subcommandTerm: (one) => one.name(), groupItems });
    command.addHelpText("after", helpEnd(command));
  }
  return program;
}

/** The examples of a command and of its subcommands. */
export function examplesOf(command: Command): readonly string[] {
  if (command.parent === null) return FIRST_EXAMPLES;
  return EXAMPLES.filter((example) => `${example} `.startsWith(`${fullNameOf(command)} `));
}

/** The options that all client commands share come last. */
function groupItems<T>(...parameters: [T[], T[], (item: T) => string]): Map<string, T[]> {
  const groups = [...Help.prototype.groupItems.apply(null, parameters as never)] as [string, T[]][];
  const rank = ([heading]: [string, T[]]): number => Number(heading === CONNECTION_OPTIONS);
  return new Map(groups.sort((a, b) => rank(a) - rank(b)));
}

function helpEnd(command: Command): string {
  const own = OWN_STATUSES[fullNameOf(command)];
  const statuses = Object.entries((command.parent === null ? EXIT_MEANINGS : own) ?? {});
  const heading =
    own === undefined ? "Exit status" : "Exit status, in addition to those in quorate --help";
  return [
    section("Examples", examplesOf(command)),
    section(
      heading,
      statuses.map(([status, meaning]) => `${status.padEnd(2)}  ${meaning}`),
    ),
  ]
    .flat()
    .join("\n");
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ["", `${heading}:`, ...lines.map((line) => `  ${line}`)];
}
