// Walks the tree of commands, and gives them all the `--json` option and uniform usage errors.

import type { Command } from "commander";
import { usageError } from "./exit-status.ts";
import { setJson } from "./output.ts";

/** The heading under which the help lists `--url` and related options. */
export const CONNECTION_OPTIONS = "Connection:";

/** A command and all commands below it, each before its subcommands. */
export function commandsOf(command: Command): Command[] {
  return [command, ...command.commands.flatMap(commandsOf)];
}

/** As typed: "quorate topic create". */
export function fullNameOf(command: Command): string {
  return command.parent ? `${fullNameOf(command.parent)} ${command.name()}` : command.name();
}

/**
 * Adds `--json` and our usage errors. Call it after all commands are added. `--json` is defined
 * only on the program, because Commander accepts the program's options at any position.
 */
export function withConventions(program: Command): Command {
  program
    .option("--json", "print results, errors and logs as JSON, one object per line")
    .on("option:json", () => setJson(true))
    .hook("preAction", (_, command) => {
      const hasLog = command.options.some(({ long }) => long === "--log");
      if (program.opts().json && hasLog) command.setOptionValue("log", "json");
    });
  for (const command of commandsOf(program)) {
    const name = fullNameOf(command);
    command
      .configureHelp({ ...command.configureHelp(), showGlobalOptions: true })
      .configureOutput({ outputError: () => {} })
      .exitOverride(({ code, exitCode, message }) => {
        if (exitCode === 0) return;
        const problem = code === "commander.help" ? "error: a command is required" : message;
        throw usageError(`${problem}\nRun \`${name} --help\` for usage.`);
      });
  }
  return program;
}
