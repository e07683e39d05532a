/** Runs the commands that `quorate migrate check` prints, and the load that must survive them. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { expect } from "vitest";
import type { ClientSession } from "../../harness/kafka/client-session.ts";
import { countOf, missingFrom } from "../../harness/kafka/ranges.ts";
import type { ToolSession } from "../../harness/kafka/tool-session.ts";
import type { ToolName } from "../../harness/kafka/tools.ts";
import { MAIN } from "../../support/command.ts";

export interface PrintedStep {
  readonly sentence: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly commands: readonly string[];
}

const TOOLS: Readonly<Record<string, ToolName>> = {
  "kafka-configs.sh": "ConfigCommand",
  "kafka-features.sh": "FeatureCommand",
  "kafka-metadata-quorum.sh": "MetadataQuorumCommand",
};

/** A shell in one folder. Its commands have no quotes. */
export class Operator {
  readonly #folder: string;
  readonly #tools: ToolSession;
  readonly env: Record<string, string> = {};
  /** The script of the `quorate` command. */
  program = MAIN;

  constructor(folder: string, tools: ToolSession) {
    this.#folder = folder;
    this.#tools = tools;
  }

  /** The words of a command after the first one, with the values of the variables. */
  argumentsOf(command: string): string[] {
    const words = command.replaceAll(/\$(\w+)/g, (_, name) => this.env[name] ?? "").split(" ");
    return words
      .slice(1)
      .map((word) => (/^[\w-]+\.(properties|token)$/.test(word) ? join(this.#folder, word) : word));
  }

  async run(
    command: string,
  ): Promise<{ readonly status: number; readonly stdout: string; readonly stderr: string }> {
    const args = this.argumentsOf(command);
    const tool = TOOLS[command.split(" ")[0] ?? ""];
    if (tool !== undefined) {
      const { exitCode, stdout, stderr } = await this.#tools.run(tool, args, {
        timeoutMs: 120_000,
      });
      return { status: exitCode ?? -1, stdout, stderr };
    }
    const options = { cwd: this.#folder, env: { ...process.env, ...this.env } };
    return await new Promise((resolve) => {
      execFile(
        process.execPath,
        ["--no-warnings", this.program, ...args],
        options,
        (error, stdout, stderr) => resolve({ status: Number(error?.code ?? 0), stdout, stderr }),
      );
    });
  }

  /** Returns the standard output. */
  async succeed(command: string): Promise<string> {
    const { status, stdout, stderr } = await this.run(command);
    expect(status, `${command}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  /**
   * Runs `quorate migrate check` with these arguments, and expects no blocker. `head` is the text
   * before the steps.
   */
  async check(args: string) {
    const [head = "", ...steps] = (await this.succeed(`quorate migrate check ${args}`))
      .trim()
      .split(/\n {2}\d+\. /);
    return { head, title: /^Route: (.*)/m.exec(head)?.[1] ?? "", steps: steps.map(stepOf) };
  }
}

/** The only step whose sentence contains `words`. */
export function stepWith(steps: readonly PrintedStep[], words: string): PrintedStep {
  const found = steps.filter(({ sentence }) => sentence.includes(words));
  expect(found, `the steps with "${words}"`).toHaveLength(1);
  return found[0]!;
}

/** The only command of a step that contains `words`. */
export function commandWith({ commands }: PrintedStep, words: string): string {
  const found = commands.filter((command) => command.includes(words));
  expect(found, `the commands with "${words}"`).toHaveLength(1);
  return found[0]!;
}

function stepOf(text: string): PrintedStep {
  const [sentence = "", ...lines] = text.split(/\n +/);
  const properties = lines.filter((line) => !line.includes(" ")).map((line) => line.split("="));
  return {
    sentence,
    properties: Object.fromEntries(properties),
    commands: lines.filter((line) => line.includes(" ")),
  };
}

/**
 * Produces to the topic `orders` with acks=all during `move`. Expects no failed send, and each
 * message exactly once.
 */
export async function underLoad(session: ClientSession, move: () => Promise<void>): Promise<void> {
  const client = { "delivery.timeout.ms": "600000" };
  const producing = session.produceLoad("orders", { prefix: "load", intervalMs: 100, client });
  await move();
  const { acknowledged, failures } = await producing.stop();
  const count = countOf(acknowledged);
  const { received, duplicates } = await session.consume("orders", {
    group: "readers",
    count,
    timeoutMs: 180_000,
  });
  const lost = missingFrom(received.load ?? [], acknowledged);
  expect({ failures, lost, duplicates }).toEqual({ failures: 0, lost: [], duplicates: 0 });
  process.stdout.write(`${count} messages were sent during the move\n`);
}
