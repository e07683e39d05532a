/**
 * Starts Java processes, which end with the test process in any case. Their flags make a JVM start
 * quickly on a small machine.
 */
import { type ChildProcess, type StdioOptions, spawn, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../network/host.ts";

/** A Java program to run. */
interface JavaProgram {
  readonly classpath: string;
  /** The main class, or the path of a `.java` file, and its arguments. */
  readonly command: readonly string[];
  /** JVM flags in addition to those for a quick start. */
  readonly flags?: readonly string[];
  readonly stdio: StdioOptions;
  /** The working directory; only without `host`. */
  readonly cwd?: string;
  /** The host in a test network on which it runs. */
  readonly host?: Host | undefined;
}

/** The output and exit code of a program. */
export interface ProgramResult {
  /** Null when the program was killed, for example after its timeout. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

// Only C1 and one garbage collection thread: these JVMs run for seconds and share two cores.
const QUICK_START = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"];
const MIN_JAVA = 25;

const alive = new Set<ChildProcess>();
let areHandlersSet = false;
let version: string | undefined;

/** Starts a Java program as a child process that ends with this one. */
export function startJava(program: JavaProgram): ChildProcess {
  javaVersion();
  setHandlers();
  const args = [...QUICK_START, ...(program.flags ?? []), "-cp", program.classpath];
  const [file, before] = guardedJava();
  const { host, command, stdio, cwd } = program;
  const child =
    host?.spawn([javaPath(), ...args, ...command], { stdio }) ??
    spawn(file, [...before, ...args, ...command], { stdio, cwd });
  alive.add(child);
  child.once("exit", () => alive.delete(child));
  child.once("error", () => alive.delete(child));
  return child;
}

/** Runs a Java program and collects its output; kills it after the timeout. */
export function runJava(
  program: Omit<JavaProgram, "stdio">,
  options: { readonly timeoutMs: number; readonly input?: string },
): Promise<ProgramResult> {
  return new Promise((resolve, reject) => {
    const child = startJava({ ...program, stdio: ["pipe", "pipe", "pipe"] });
    let stdout = "";
    let stderr = "";
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => (stdout += chunk));
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => (stderr += chunk));
    // A program may exit without reading its input; its exit code tells whether it failed.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(options.input ?? "");
    const deadline = setTimeout(() => {
      stderr += `\nKilled: not done after ${options.timeoutMs} ms.\n`;
      child.kill("SIGKILL");
    }, options.timeoutMs);
    child.once("error", reject);
    child.once("close", (exitCode) => {
      clearTimeout(deadline);
      resolve({ exitCode, stdout, stderr });
    });
  });
}

/** The version of the JDK. Throws a clear message if it is missing or too old. */
export function javaVersion(): string {
  if (version !== undefined) return version;
  const result = spawnSync(javaPath(), ["-version"], { encoding: "utf8" });
  const found = /version "([^"]+)"/.exec(result.stderr ?? "")?.[1];
  const need = `Install a JDK ${MIN_JAVA} or newer (with javac), on the PATH or at JAVA_HOME.`;
  if (found === undefined) {
    throw new Error(`Cannot run Java: the program "${javaPath()}" was not found. ${need}`);
  }
  if (Number.parseInt(found, 10) < MIN_JAVA) {
    throw new Error(`Cannot run Java: "${javaPath()}" is version ${found}. ${need}`);
  }
  version = found;
  return found;
}

/** The path of a program of the JDK. Throws like `javaVersion`. */
export function jdkProgram(name: "java" | "keytool"): string {
  javaVersion();
  return javaPath(name);
}

function javaPath(name = "java"): string {
  const home = process.env.JAVA_HOME;
  return home === undefined || home === "" ? name : join(home, "bin", name);
}

/**
 * On systems that support it, the kernel kills the child process even when this one is killed with
 * SIGKILL.
 */
function guardedJava(): [string, string[]] {
  const guard = ["/usr/bin/setpriv", "/bin/setpriv"].find((path) => existsSync(path));
  if (guard === undefined) return [javaPath(), []];
  return [guard, ["--pdeathsig", "KILL", javaPath()]];
}

function killAll(): void {
  for (const child of alive) child.kill("SIGKILL");
}

function setHandlers(): void {
  if (areHandlersSet) return;
  areHandlersSet = true;
  process.once("exit", killAll);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => {
      killAll();
      process.kill(process.pid, signal);
    });
  }
}
