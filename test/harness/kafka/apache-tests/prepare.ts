/**
 * Downloads Apache Kafka's integration tests, and compiles the hooks that replace their controller.
 */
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
} from "node:fs";
import { join } from "node:path";
import { runJava } from "../jvm.ts";
import { withLock } from "../lock.ts";
import { cacheFolder, runMaven } from "../releases.ts";

const POM = join(import.meta.dirname, "pom.xml");
const SOURCES = join(import.meta.dirname, "java");
const PREPARATION_TIMEOUT_MS = 600_000;

/**
 * Downloads the tests and compiles the hooks, unless they are in the cache. Returns the class path.
 */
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
 * A folder of the cache for this content of `files`. It gets its name only when `fill` has
 * completed it.
 */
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
