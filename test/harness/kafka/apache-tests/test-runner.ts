/**
 * Runs classes of Apache Kafka's integration tests with `quorate controller` in place of Apache's
 * controller.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { startJava } from "../jvm.ts";

/** The result of one variant of a test method. */
export interface TestCase {
  readonly method: string;
  /** Distinguishes the cases of a method. */
  readonly variant: string;
  /** Null if the case has passed. */
  readonly error: string | null;
  /** The end of what brokers and controllers have printed during a case that has not passed. */
  readonly output: string;
  /** False for the unit tests that some classes contain. */
  readonly hasCluster: boolean;
  readonly durationMs: number;
}

interface RunnerOptions {
  /** The result of `prepareApacheTests`. */
  readonly classpath: string;
  /** The script of the `quorate` command. */
  readonly command: string;
  /** Gets the data of brokers and controllers. */
  readonly folder: string;
}

interface Jvm {
  readonly child: ChildProcess;
  readonly lines: AsyncIterator<string>;
  readonly exited: Promise<unknown>;
}

/** Longer than JUnit's timeout of a case, which cannot end every wait. */
const CASE_TIMEOUT_MS = 600_000;
const FLAGS = [
  "-Xms1g",
  "-Xmx2g",
  "-Xss2m",
  // Without tiers the default is 48 MB, and a JVM with a full cache interprets.
  "-XX:ReservedCodeCacheSize=200m",
  // Deriving the keys of the tests' key stores from their passwords would take seconds for each
  // case.
  ...["keyPbe", "certPbe", "mac"].map((use) => `-Dkeystore.pkcs12.${use}IterationCount=1`),
  "--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED",
  "--add-opens=java.base/java.util=ALL-UNNAMED",
  "--add-opens=java.base/java.lang=ALL-UNNAMED",
];

/**
 * Runs one class at a time. The classes share a JVM, because loading and compiling Kafka costs as
 * much as several cases. With QUORATE_CONTROLLER=apache the tests use Apache's own controller, as a
 * control.
 */
export class ApacheTestRunner {
  readonly #options: RunnerOptions;
  #jvm: Jvm | null = null;

  constructor(options: RunnerOptions) {
    this.#options = options;
  }

  /**
   * Yields each case of the methods that match the regular expression `methods`. Throws if the JVM
   * ends or hangs.
   */
  async *run(className: string, methods: string): AsyncGenerator<TestCase> {
    this.#jvm ??= this.#start();
    const jvm = this.#jvm;
    let leftThreads: string[] | null = null;
    try {
      jvm.child.stdin?.write(`${className} ${methods}\n`);
      while (leftThreads === null) {
        const result = await this.#nextResult(jvm);
        if (Array.isArray(result)) leftThreads = result;
        else yield result;
      }
    } finally {
      if (leftThreads?.length) process.stderr.write(`${className} has left ${leftThreads}\n`);
      // Apache's tests fail if they find threads of an earlier class.
      if (leftThreads?.length !== 0) await this.close();
    }
  }

  /** Ends the JVM, and with it the controllers. The next class starts another one. */
  async close(): Promise<void> {
    const jvm = this.#jvm;
    this.#jvm = null;
    jvm?.child.kill("SIGKILL");
    await jvm?.exited;
  }

  get #logPath(): string {
    return join(this.#options.folder, "log");
  }

  async #nextResult({ child, lines }: Jvm): Promise<TestCase | string[]> {
    const timer = setTimeout(() => child.kill("SIGKILL"), CASE_TIMEOUT_MS);
    const { done, value } = await lines.next();
    clearTimeout(timer);
    if (!done) return JSON.parse(value);
    const reason = child.killed ? `printed no result for ${CASE_TIMEOUT_MS} ms` : "has ended";
    throw new Error(`The JVM ${reason}.\n${readFileSync(this.#logPath, "utf8").slice(-20_000)}`);
  }

  #start(): Jvm {
    const { classpath, command, folder } = this.#options;
    writeFileSync(join(folder, "hosts"), `127.0.0.1 localhost ${hostname()}\n`);
    writeFileSync(this.#logPath, "");
    const properties = {
      "java.io.tmpdir": folder,
      "jdk.net.hosts.file": join(folder, "hosts"),
      "log4j2.configurationFile": join(import.meta.dirname, "log4j2.properties"),
      logfile: this.#logPath,
      controller: process.env.QUORATE_CONTROLLER ?? "quorate",
      node: process.execPath,
      quorate: command,
    };
    const flags = [
      ...FLAGS,
      ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
    ];
    const child = startJava({
      classpath,
      flags,
      command: ["harness.Runner"],
      cwd: folder,
      stdio: ["pipe", "pipe", "inherit"],
    });
    // The end of the output reports a JVM that has ended.
    child.stdin?.on("error", () => undefined);
    const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
    return { child, lines, exited: once(child, "exit") };
  }
}
