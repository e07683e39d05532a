/**
 * A long-running JVM that runs the stock command line tools one after another, without a JVM start
 * for each. Output and exit codes are the same as in a JVM of its own, except for stack frames
 * below `main`. Not for invalid command lines: argparse4j would exit the JVM.
 */
import type { ProgramResult } from "./jvm.ts";
import { SessionProcess } from "./session-process.ts";
import { MAIN_CLASSES, type ToolName } from "./tools.ts";

const START_TIMEOUT_MS = 120_000;
const RUN_TIMEOUT_MS = 60_000;
// Additional time for a response after the timeout of the tool.
const ANSWER_MARGIN_MS = 20_000;

/** Runs tools of the pinned release; overlapping runs wait for each other. */
export class ToolSession {
  readonly #process: SessionProcess;
  #last: Promise<unknown> = Promise.resolve();

  private constructor(process: SessionProcess) {
    this.#process = process;
  }

  /** Starts the JVM and waits until it accepts commands. */
  static async start(timeoutMs = START_TIMEOUT_MS): Promise<ToolSession> {
    return new ToolSession(await SessionProcess.start("Tools.java", [], timeoutMs));
  }

  /** Runs a tool. A failed tool is a normal result; after the timeout there is no exit code. */
  run(
    tool: ToolName,
    args: readonly string[],
    options: { readonly input?: string; readonly timeoutMs?: number } = {},
  ): Promise<ProgramResult> {
    const { input = "", timeoutMs = RUN_TIMEOUT_MS } = options;
    const fields = { mains: MAIN_CLASSES[tool], args, input, timeoutMs };
    const result = this.#last.then(async () => {
      return (await this.#process.ask(
        "run",
        fields,
        timeoutMs + ANSWER_MARGIN_MS,
      )) as ProgramResult;
    });
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Stops the JVM and waits until it has exited. */
  async close(): Promise<void> {
    await this.#process.close();
  }
}
