/**
 * Runs the `sh` blocks of a document in one bash, command by command, and compares the output with
 * the comments.
 */

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, type TestContext } from "vitest";
import { ROOT } from "../support/command.ts";
import { OFFLINE } from "../support/dev-project.ts";

export interface Step {
  /** The heading above the command. */
  readonly section: string;
  /** The heading of the third level above it, if the section has one there. */
  readonly subsection?: string | undefined;
  readonly command: string;
  /** An HTTP status with an optional part of the JSON body, or any other part of the output. */
  readonly expected: string | undefined;
  /** Parts of the output in further comments. */
  readonly further?: readonly string[];
}

export interface Example {
  readonly command: string;
  /** Empty if the page shows none. */
  readonly output: string;
}

const END = "end of the command, status ";

/** Replaces the ports and paths of a document with those of a test, in one pass. */
export function replaced(
  text: string,
  replacements: Readonly<Record<string, string | number>>,
): string {
  return text.replaceAll(new RegExp(Object.keys(replacements).join("|"), "g"), (found) =>
    String(replacements[found]),
  );
}

export function textOf(document: string, replacements?: Parameters<typeof replaced>[1]): string {
  const original = readFileSync(join(ROOT, document), "utf8");
  return replacements === undefined ? original : replaced(original, replacements);
}

type Headings = Pick<Step, "section" | "subsection">;

function headingsAbove(text: string, index: number): Headings {
  const part = text.slice(0, index).split(/^## /m).at(-1) ?? "";
  return {
    section: part.slice(0, part.indexOf("\n")),
    subsection: part.match(/(?<=^### ).*/gm)?.at(-1),
  };
}

/** A command continues on indented lines and on `fi`. */
export function stepsOf(
  document: string,
  replacements?: Readonly<Record<string, string | number>>,
): Step[] {
  const text = textOf(document, replacements);
  return [...text.matchAll(/^```sh\n(.*?)\n```$/gms)].flatMap(({ 1: block = "", index }) =>
    block.split(/\n(?! |# |fi$)/m).map((lines) => {
      const [command = "", expected, ...further] = lines.split("\n# ");
      return { ...headingsAbove(text, index), command, expected, further };
    }),
  );
}

/**
 * The `sh` blocks of a document, each with the `text` or `json` block that directly follows it and
 * shows its output.
 */
export function examplesOf(
  document: string,
  replacements?: Readonly<Record<string, string | number>>,
): (Example & Headings)[] {
  const text = textOf(document, replacements);
  const blocks = text.matchAll(/^```sh\n(.*?)\n```$(?:\n\n```(?:text|json)\n(.*?)\n```$)?/gms);
  return [...blocks].map(({ 1: command = "", 2: output = "", index }) => ({
    ...headingsAbove(text, index),
    command,
    output,
  }));
}

/** Every kind of recovery collects its sources with the commands of this section. */
export const COLLECTION = ["docs/operating/recovery.md", "3. Collect the sources"] as const;

/** Commands that only read, so that they can be retried until a change has taken effect. */
const READS = /^(cat|quorate (status|broker list|topic describe))\b[^\n]*$/;

/**
 * The lines of an output without what differs between runs: IDs, numbers, the width of columns, and
 * the cause of an election.
 */
function shapes(output: string): string[] {
  return output.split("\n").map((line) =>
    line
      .replaceAll(/"[\w-]{22}"/g, "<id>")
      .replaceAll(/\d+/g, "0")
      .replaceAll(/ +/g, " ")
      .replace(/(?<=in epoch 0): .*/, "")
      .trim(),
  );
}

export class GuideShell {
  readonly #input: NodeJS.WritableStream;
  readonly #lines: AsyncIterator<string>;

  /** The shell and its background jobs end with the test. */
  constructor(
    onTestFinished: TestContext["onTestFinished"],
    env: Readonly<Record<string, string>> = {},
  ) {
    // A user's shell has none of the variables that `npm run` sets for its scripts.
    const npm = { npm_lifecycle_event: undefined, npm_config_local_prefix: undefined };
    const shell = spawn("bash", {
      cwd: ROOT,
      env: { ...process.env, ...npm, ...env },
      detached: true,
    });
    onTestFinished(() => void process.kill(-Number(shell.pid)));
    this.#input = shell.stdin;
    this.#lines = createInterface(shell.stdout)[Symbol.asyncIterator]();
  }

  /** Returns the output of a command; fails unless its status is 0. */
  async run(command: string): Promise<string> {
    this.#input.write(`{ ${command}\n} </dev/null 2>&1; printf '\\n${END}%s\\n' $?\n`);
    let output = "";
    for (;;) {
      const { done, value: line } = await this.#lines.next();
      if (done) throw new Error(`The shell has exited: ${command}\n${output}`);
      if (line === `${END}0`) return output.trim();
      if (line.startsWith(END)) throw new Error(`${command}\n${output}${line}`);
      output += `${line}\n`;
    }
  }

  /** Runs an example, and expects each line that the page shows, apart from its numbers. */
  async checkLines({ command, output }: Example, canRetry = READS.test(command)): Promise<void> {
    const printed = async () => shapes(await this.run(command));
    const shown = expect.arrayContaining(output === "" ? [] : shapes(output));
    const patience = { message: command, interval: 500, timeout: 300_000 };
    if (canRetry) await expect.poll(printed, patience).toEqual(shown);
    else expect(await printed(), command).toEqual(shown);
  }

  async check({ command, expected, further = [] }: Step): Promise<void> {
    const output = await this.run(command);
    const [, status, body] = expected?.match(/^(\d{3})(?: (.*))?$/) ?? [];
    if (expected === undefined) expect(output, command).not.toMatch(/HTTP [045]/);
    else expect(output, command).toContain(status === undefined ? expected : `HTTP ${status}`);
    for (const part of further) expect(output, command).toContain(part);
    if (body === undefined) return;
    expect(
      JSON.parse(output.replace(`HTTP ${status}\n`, "").replace(/HTTP \d+$/, "")),
      command,
    ).toMatchObject(JSON.parse(body));
  }
}

/** A second terminal in the folder of `npm start`, with `quorate` on its path. */
export async function shellIn(cwd: string): Promise<GuideShell> {
  const shell = new GuideShell(onTestFinished, OFFLINE);
  await shell.run(`export PATH=$PWD/ops:$PATH; cd ${cwd}`);
  return shell;
}
