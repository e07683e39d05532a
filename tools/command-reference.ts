/** Writes the part of docs/reference/commands.md that follows from the command tree. */

import { readFileSync } from "node:fs";
import type { Argument, Command, Option } from "commander";
import { CONNECTION_OPTIONS, commandsOf, fullNameOf } from "../cli/command/command-tree.ts";
import { EXIT_MEANINGS } from "../cli/command/exit-status.ts";
import { examplesOf } from "../cli/help/help.ts";
import { OWN_STATUSES, TASKS } from "../cli/help/tasks.ts";
import { createProgram } from "../cli/program.ts";

export const COMMAND_REFERENCE = new URL("../docs/reference/commands.md", import.meta.url);

const MARKER = "<!-- `npm run generate` writes the rest of this page from cli/program.ts. -->";

/** The current page up to its marker, followed by the generated part. */
export async function commandReference(): Promise<string> {
  const [written] = readFileSync(COMMAND_REFERENCE, "utf8").split(MARKER);
  const program = await createProgram();
  const connection = commandsOf(program)
    .find((command) => fullNameOf(command) === "quorate status")
    ?.options.filter(isConnectionOption);
  const blocks = [
    MARKER,
    "## Exit status",
    table("status", Object.entries(EXIT_MEANINGS)),
    "Commands that check something report their findings with the statuses 2 to 4, which their entries below list.",
    "## Connection options",
    table("option", (connection ?? []).flatMap(rowOf)),
    ...Object.keys(TASKS).flatMap((task) => [
      `## ${task}`,
      ...program.commands
        .filter((command) => command.helpGroup() === `${task}:`)
        .flatMap(commandsOf)
        .filter(({ commands }) => commands.length === 0)
        .flatMap(blocksOf),
    ]),
  ];
  return `${written}${blocks.join("\n\n")}\n`;
}

function blocksOf(command: Command): string[] {
  const name = fullNameOf(command);
  const description = command.description().replace(/^./, (first) => first.toUpperCase());
  const connects = command.options.some(isConnectionOption);
  const rows = [
    ...command.registeredArguments.filter((one) => one.description !== ""),
    ...command.options.filter((option) => !isConnectionOption(option)),
  ].flatMap(rowOf);
  const statuses = Object.entries(OWN_STATUSES[name] ?? {}).map(
    ([status, meaning]) => `Exit status ${status}: ${meaning}.`,
  );
  return [
    `### ${name}`,
    `\`${name} ${command.usage()}\``,
    `${prose(description)}.${connects ? " Takes the [connection options](#connection-options)." : ""}`,
    rows.length === 0 ? "" : table("argument or option", rows),
    statuses.join(" "),
    examplesOf(command)
      .map((example) => `    ${example}`)
      .join("\n"),
  ].filter((block) => block !== "");
}

function isConnectionOption(option: Option): boolean {
  return option.helpGroupHeading === CONNECTION_OPTIONS;
}

function rowOf(item: Argument | Option): [string, string][] {
  const isOption = "flags" in item;
  if (isOption && item.hidden) return [];
  const { argChoices, defaultValue } = item;
  const parts = [
    item.description,
    argChoices && `one of ${argChoices.map((choice) => `\`${choice}\``).join(", ")}`,
    ["string", "number"].includes(typeof defaultValue) &&
      `default: ${item.defaultValueDescription ?? `\`${defaultValue}\``}`,
    isOption && item.envVar && `variable: \`${item.envVar}\``,
    isOption && item.mandatory && "required",
  ];
  return [[`\`${isOption ? item.flags : item.name()}\``, parts.filter(Boolean).join("; ")]];
}

function table(heading: string, rows: readonly (readonly [string, string])[]): string {
  const lines = rows.map(
    (row) => `| ${row.map((cell) => prose(cell).replaceAll("|", "\\|")).join(" | ")} |`,
  );
  return [`| ${heading} | description |`, "|---|---|", ...lines].join("\n");
}

/** Escapes what Markdown would take for HTML or emphasis, except in code spans. */
function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|[<*]/g, (found) => ({ "<": "&lt;", "*": "\\*" })[found] ?? found);
}
