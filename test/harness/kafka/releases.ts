/**
 * The downloaded Apache Kafka releases: one folder of jars for each release. A folder with its
 * final name is complete: it is filled and checked under another name and then renamed.
 */
import { spawn, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { javaVersion } from "./jvm.ts";
import { withLock } from "./lock.ts";

const MIN_MAVEN = "3.10";

/** A release whose jars are on this machine. */
export interface Release {
  readonly version: string;
  /** The folder with the jars. */
  readonly libs: string;
  /** The jars in a fixed order, joined for `-cp`. */
  readonly classpath: string;
  readonly logging: "log4j2" | "reload4j";
}

/** The newest release that Quorate supports, which is the one that was recorded last. */
export const NEWEST_VERSION = readFileSync(
  join(import.meta.dirname, "../../fixtures/kafka-newest/release.txt"),
  "utf8",
).trim();

/** The server releases that tests use, oldest first. */
export const SERVER_VERSIONS = ["3.9.2", "4.0.2", "4.3.1", NEWEST_VERSION] as const;

/** The release of the command line tools and clients, for servers of all releases. */
export const TOOL_VERSION = "4.3.1";

const FETCH_TIMEOUT_MS = 600_000;
const MANIFEST = "manifest.json";

/** The folder for downloaded releases and the caches made from them. */
export function cacheFolder(): string {
  return process.env.QUORATE_KAFKA_CACHE ?? join(import.meta.dirname, "../../../.kafka");
}

/** Returns a release and downloads it if necessary; throws a clear message when it cannot. */
export async function fetchRelease(version: string): Promise<Release> {
  const home = homeRelease();
  if (home?.version === version) return home;
  const libs = join(cacheFolder(), `libs-${version}`);
  if (!isWhole(libs, version)) {
    mkdirSync(cacheFolder(), { recursive: true });
    // One download at a time, because Maven's local repository does not support concurrent writers.
    await withLock(join(cacheFolder(), "fetch.lock"), FETCH_TIMEOUT_MS, async () => {
      if (!isWhole(libs, version)) await fetchInto(libs, version);
    });
  }
  javaVersion();
  return releaseAt(libs, version);
}

/** The release of tools and clients: the one in KAFKA_HOME, otherwise the pinned one. */
export async function toolRelease(): Promise<Release> {
  return homeRelease() ?? (await fetchRelease(TOOL_VERSION));
}

/**
 * Filters `wanted` to the releases that this machine can run: without Maven, only those that exist
 * already.
 */
export async function usableVersions(wanted: readonly string[]): Promise<string[]> {
  if (mavenVersion() !== undefined) return [...wanted];
  const home = homeRelease();
  return wanted.filter(
    (version) =>
      home?.version === version || isWhole(join(cacheFolder(), `libs-${version}`), version),
  );
}

function homeRelease(): Release | undefined {
  const home = process.env.KAFKA_HOME;
  if (home === undefined || home === "") return undefined;
  const libs = join(home, "libs");
  const jars = existsSync(libs) ? readdirSync(libs) : [];
  const version = jars
    .map((jar) => /^kafka_2\.\d+-(\d+\.\d+\.\d+)\.jar$/.exec(jar)?.[1])
    .find(Boolean);
  if (version === undefined) {
    throw new Error(`Cannot use KAFKA_HOME: ${libs} holds no kafka_2.13-<version>.jar.`);
  }
  javaVersion();
  return releaseAt(libs, version);
}

function releaseAt(libs: string, version: string): Release {
  const jars = readdirSync(libs).filter((name) => name.endsWith(".jar"));
  return {
    version,
    libs,
    classpath: jars
      .sort()
      .map((jar) => join(libs, jar))
      .join(":"),
    logging: version.startsWith("3.") ? "reload4j" : "log4j2",
  };
}

function artifactsOf(version: string): string[] {
  // The tools of a new release can reach Maven Central much later than its server.
  const hasTools = version.localeCompare(TOOL_VERSION, "en", { numeric: true }) <= 0;
  const tools = hasTools ? ["kafka-tools", "kafka-shell"] : [];
  return [
    `org.apache.kafka:kafka_2.13:${version}`,
    ...tools.map((name) => `org.apache.kafka:${name}:${version}`),
    version.startsWith("3.")
      ? "org.slf4j:slf4j-reload4j:1.7.36"
      : "org.apache.logging.log4j:log4j-slf4j-impl:2.24.3",
  ];
}

interface Manifest {
  readonly artifacts: readonly string[];
  readonly sizes: Readonly<Record<string, number>>;
}

function isWhole(libs: string, version: string): boolean {
  const path = join(libs, MANIFEST);
  if (!existsSync(path)) return false;
  const manifest = JSON.parse(readFileSync(path, "utf8")) as Manifest;
  if (manifest.artifacts.join() !== artifactsOf(version).join()) return false;
  return Object.entries(manifest.sizes).every(
    ([jar, size]) => statSync(join(libs, jar), { throwIfNoEntry: false })?.size === size,
  );
}

async function fetchInto(libs: string, version: string): Promise<void> {
  javaVersion();
  requireMaven(`Or set KAFKA_HOME to an unpacked Kafka ${version} distribution.`);
  const work = mkdtempSync(join(cacheFolder(), `fetching-${version}-`));
  try {
    const jars = join(work, "libs");
    writeFileSync(join(work, "pom.xml"), pomOf(artifactsOf(version)));
    await runMaven(work, jars, version);
    const sizes = Object.fromEntries(
      readdirSync(jars).map((jar) => [jar, statSync(join(jars, jar)).size]),
    );
    if (sizes[`kafka_2.13-${version}.jar`] === undefined) {
      throw new Error(`Cannot fetch Apache Kafka ${version}: Maven left no server jar.`);
    }
    const manifest: Manifest = { artifacts: artifactsOf(version), sizes };
    writeFileSync(join(jars, MANIFEST), JSON.stringify(manifest, null, 1));
    rmSync(libs, { recursive: true, force: true });
    renameSync(jars, libs);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Downloads a library such as `kafka-streams`, and returns what it adds to a class path. */
export async function fetchLibrary(folder: string, name: string): Promise<string> {
  const jars = join(folder, name);
  writeFileSync(join(folder, "pom.xml"), pomOf([`org.apache.kafka:${name}:${TOOL_VERSION}`]));
  await withLock(join(cacheFolder(), "fetch.lock"), FETCH_TIMEOUT_MS, () =>
    runMaven(folder, jars, TOOL_VERSION),
  );
  return `:${jars}/*`;
}

export function pomOf(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [group, name, version] = artifact.split(":");
    return `<dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`;
  });
  return [
    "<project><modelVersion>4.0.0</modelVersion>",
    "<groupId>local</groupId><artifactId>kafka-release</artifactId><version>1</version>",
    `<dependencies>${dependencies.join("\n")}</dependencies></project>`,
  ].join("\n");
}

/** Copies the dependencies of the pom.xml in `work` to the folder `jars`. */
export function runMaven(work: string, jars: string, version: string): Promise<void> {
  javaVersion();
  requireMaven();
  const args = ["-q", "-B", "-f", join(work, "pom.xml"), "dependency:copy-dependencies"];
  args.push(`-DoutputDirectory=${jars}`, "-DincludeScope=runtime");
  return new Promise((resolve, reject) => {
    const child = spawn("mvn", args, {
      timeout: FETCH_TIMEOUT_MS,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    child.stdout.on("data", (chunk) => (output += chunk));
    child.stderr.on("data", (chunk) => (output += chunk));
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve();
      else
        reject(
          new Error(`Cannot fetch Apache Kafka ${version}: mvn ended with ${code}.\n${output}`),
        );
    });
  });
}

function mavenVersion(): string | undefined {
  const { stdout } = spawnSync("mvn", ["-B", "-version"], { encoding: "utf8" });
  return /Apache Maven (\S+)/.exec(stdout ?? "")?.[1];
}

/** Throws a clear message if Maven is missing or too old. */
export function requireMaven(alternative = ""): void {
  const found = mavenVersion();
  if (found !== undefined && found.localeCompare(MIN_MAVEN, "en", { numeric: true }) >= 0) return;
  const problem = found === undefined ? "was not found, or does not start" : `is version ${found}`;
  const need = `Install Maven ${MIN_MAVEN} or newer. ${alternative}`;
  throw new Error(`Cannot download Java libraries: "mvn" ${problem}. ${need.trim()}`);
}
