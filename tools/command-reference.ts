/** Writes the part of docs/reference/commands.md that follows from the command tree. */

import { readFileSync } from "node:fs";
import type { Argument, Command, Option } from "commander";
import { CONNECTION_OPTIONS, commandsOf, fullNameOf } from "../cli/command/command-tree.ts";
import { EXIT_MEANINGS } from "../cli/command/exit-status.ts";
import { examplesOf } from "../cli/help/help.ts";
import { OWN_STATUSES, TASKS } from "../cli/help/tasks.ts";
import { createProgram } from "../cli/program.ts";
import { anchorOf } from "./site/links.ts";

export const COMMAND_REFERENCE = new URL("../docs/reference/commands.md", import.meta.url);

const MARKER = "<!-- `npm run generate` writes the rest of this page from cli/program.ts. -->";

type Row = readonly [name: string, description: string];

/** Commands whose common options are listed once, by the heading of that list. */
const FAMILIES: Readonly<Record<string, readonly string[]>> = {
  "Options for configs": ["config list", "config get", "config set", "config reset"],
  "Options for moving replicas": [
    "broker decommission",
    "topic alter",
    "rebalance",
    "reassignment apply",
    "reassignment repair",
  ],
  "Options for building a cluster": ["restore", "recover", "migrate import"],
};

interface Family {
  readonly heading: string;
  readonly members: readonly Command[];
  /** The options that all members describe in the same words. */
  readonly rows: readonly Row[];
}

/** The current page up to its marker, followed by the generated part. */
export async function commandReference(): Promise<string> {
  const [written] = readFileSync(COMMAND_REFERENCE, "utf8").split(MARKER);
  const program = await createProgram();
  const commands = commandsOf(program).filter((command) => command.commands.length === 0);
  const named = (name: string): Command => {
    const command = commands.find((one) => fullNameOf(one) === `quorate ${name}`);
    if (command === undefined) throw new Error(`There is no command ${name}.`);
    return command;
  };
  const families = Object.entries(FAMILIES).map(([heading, names]) =>
    familyOf(heading, names.map(named)),
  );
  const unconnected = program.commands.flatMap(withoutConnection);
  const blocks = [
    MARKER,
    "## Exit status",
    table("status", Object.entries(EXIT_MEANINGS)),
    "Commands that check something report their findings with the statuses 2 to 4, which their entries below list.",
    "## Connection options",
    `Every command takes these options, except ${linksTo(unconnected)}.`,
    table("option", named("status").options.filter(isConnectionOption).flatMap(rowOf)),
    ...families.flatMap(({ heading, members, rows }) => [
      `## ${heading}`,
      `These options belong to ${linksTo(members)}.`,
      table("option", rows),
    ]),
    ...Object.keys(TASKS).flatMap((task) => [
      `## ${task}`,
      ...program.commands
        .filter((command) => command.helpGroup() === `${task}:`)
        .flatMap(commandsOf)
        .filter((command) => commands.includes(command))
        .flatMap((command) => blocksOf(command, families)),
    ]),
  ];
  return `${written}${blocks.join("\n\n")}\n`;
}

function familyOf(heading: string, members: readonly Command[]): Family {
  const [first = [], ...others] = members.map(optionRows);
  const rows = first.filter((row) => others.every((own) => hasRow(own, row)));
  return { heading, members, rows };
}

function hasRow(rows: readonly Row[], row: Row): boolean {
  return rows.some((one) => one.join() === row.join());
}

function optionRows(command: Command): Row[] {
  return command.options.filter((option) => !isConnectionOption(option)).flatMap(rowOf);
}

/** A group stands for its subcommands if none of them takes the connection options. */
function withoutConnection(command: Command): Command[] {
  const connects = commandsOf(command).some(({ options }) => options.some(isConnectionOption));
  return connects ? command.commands.flatMap(withoutConnection) : [command];
}

function linksTo(commands: readonly Command[]): string {
  const links = commands.map((command) => {
    const name = fullNameOf(command);
    const label = `\`${name.replace("quorate ", "")}\``;
    return command.commands.length === 0 ? `[${label}](#${anchorOf(name)})` : label;
  });
  return new Intl.ListFormat("en-GB").format(links);
}

function blocksOf(command: Command, families: readonly Family[]): string[] {
  const name = fullNameOf(command);
  const description = command.description().replace(/^./, (first) => first.toUpperCase());
  const family = families.find(({ members }) => members.includes(command));
  const shared =
    family && ` Takes the [${family.heading.toLowerCase()}](#${anchorOf(family.heading)}).`;
  const rows = [
    ...command.registeredArguments.filter((one) => one.description !== "").flatMap(rowOf),
    ...optionRows(command).filter((row) => !hasRow(family?.rows ?? [], row)),
  ];
  const statuses = Object.entries(OWN_STATUSES[name] ?? {}).map(
    ([status, meaning]) => `Exit status ${status}: ${meaning}.`,
  );
  return [
    `### ${name}`,
    `\`${name} ${command.usage()}\``,
    `${prose(description)}.${shared ?? ""}`,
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

function rowOf(item: Argument | Option): Row[] {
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

function table(heading: string, rows: readonly Row[]): string {
  const lines = rows.map(
    (row) => `| ${row.map((cell) => prose(cell).replaceAll("|", "\\|")).join(" | ")} |`,
  );
  return [`| ${heading} | description |`, "|---|---|", ...lines].join("\n");
}

/** Escapes what Markdown would take for HTML or emphasis, except in code spans. */
function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|[<*]/g, (found) => ({ "<": "&lt;", "*": "\\*" })[found] ?? found);
}
