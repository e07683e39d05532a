/** Runs a class of Apache Kafka's integration tests with `quorate controller` in place of Apache's controller. */
import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { runJava } from "../jvm.ts";
import { withLock } from "../lock.ts";
import { nodeLogging } from "../logging.ts";
import { cacheFolder, runMaven } from "../releases.ts";

/** The result of one variant of a test method. */
export interface TestCase {
  readonly method: string;
  /** Null unless the case has failed. */
  readonly error: string | null;
  /** Why the harness has ended the case; null if it has not. */
  readonly inapplicable: string | null;
  /** The case has asked for a metadata.version that Quorate does not support, and has got the oldest supported one. */
  readonly isLevelRaised: boolean;
  readonly hasCluster: boolean;
}

const POM = join(import.meta.dirname, "pom.xml");
const SOURCES = join(import.meta.dirname, "java");
const QUORATE = join(import.meta.dirname, "../../../cli/bin.js");
const PREPARATION_TIMEOUT_MS = 600_000;
const OPENED_PACKAGES = [
  "java.security.jgss/sun.security.krb5",
  "java.base/java.util",
  "java.base/java.lang",
];

/** Downloads the tests and compiles the hooks, unless they are in the cache. Returns the class path. */
export async function prepareApacheTests(): Promise<string> {
  const jars = await cached("libs-apache-tests", [POM], async (work, target) => {
    copyFileSync(POM, join(work, "pom.xml"));
    await runMaven(work, target, "tests");
  });
  const libs = join(jars, "*");
  const sources = readdirSync(SOURCES).map((name) => join(SOURCES, name));
  const classes = await cached("apache-test-hooks", [POM, ...sources], async (_, target) => {
    const javac = ["com.sun.tools.javac.Main", "-proc:none", "-cp", classpathOf(jars)];
    await runStep(libs, [...javac, "-d", target, ...sources]);
    await runStep(`${target}:${libs}`, ["harness.Patch", target]);
  });
  return `${classes}:${libs}`;
}

/**
 * Runs the methods that match the regular expression `methods`. `folder` gets the data, and the file `log` with the output of
 * brokers and controllers. With QUORATE_CONTROLLER=apache the tests use Apache's own controller, as a control.
 */
export async function runApacheClass(
  classpath: string,
  options: Readonly<Record<"className" | "methods" | "folder", string>> & { timeoutMs: number },
): Promise<TestCase[]> {
  const { className, methods, folder, timeoutMs } = options;
  writeFileSync(join(folder, "hosts"), `127.0.0.1 localhost ${hostname()}\n`);
  const properties = {
    "java.io.tmpdir": folder,
    "jdk.net.hosts.file": join(folder, "hosts"),
    logfile: join(folder, "log"),
    controller: process.env.QUORATE_CONTROLLER ?? "quorate",
    node: process.execPath,
    quorate: QUORATE,
  };
  const flags = [
    "-Xmx1500m",
    "-Xss2m",
    nodeLogging({ logging: "log4j2" }, folder),
    ...OPENED_PACKAGES.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
    ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
  ];
  const command = ["harness.Runner", className, methods];
  const { exitCode, stdout, stderr } = await runJava({ classpath, flags, command }, { timeoutMs });
  if (exitCode !== 0) throw new Error(`${className} ended with ${exitCode}.\n${stdout}${stderr}`);
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
}

/** A folder of the cache for this content of `files`. It gets its name only when `fill` has completed it. */
async function cached(
  name: string,
  files: readonly string[],
  fill: (work: string, target: string) => Promise<void>,
): Promise<string> {
  const hash = createHash("sha256");
  for (const file of files) hash.update(readFileSync(file));
  const path = join(cacheFolder(), `${name}-${hash.digest("hex").slice(0, 16)}`);
  mkdirSync(cacheFolder(), { recursive: true });
  await withLock(join(cacheFolder(), "fetch.lock"), PREPARATION_TIMEOUT_MS, async () => {
    if (existsSync(path)) return;
    const work = mkdtempSync(join(cacheFolder(), "fetching-"));
    try {
      await fill(work, join(work, "target"));
      renameSync(join(work, "target"), path);
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  });
  return path;
}

/** Only the launchers expand `*` in a class path. */
function classpathOf(folder: string): string {
  return readdirSync(folder)
    .map((jar) => join(folder, jar))
    .join(":");
}

async function runStep(classpath: string, command: readonly string[]): Promise<void> {
  const result = await runJava({ classpath, command }, { timeoutMs: PREPARATION_TIMEOUT_MS });
  if (result.exitCode !== 0) throw new Error(`${command[0]} failed.\n${result.stderr}`);
}
