/** Runs one of the Java programs of the harness with the classes of a release. */

import { join } from "node:path";
import { runJava } from "../../harness/kafka/jvm.ts";
import type { Release } from "../../harness/kafka/releases.ts";
import { toolFlags } from "../../harness/kafka/tools.ts";

export const TIMEOUT_MS = 600_000;

/** The input and the output have one JSON value per line. Throws if the program fails. */
export async function runProgram<Line>(
  release: Release,
  source: string,
  input: readonly object[] = [],
): Promise<Line[]> {
  const command = [join(import.meta.dirname, "../../harness/kafka/java", source)];
  const { exitCode, stdout, stderr } = await runJava(
    { classpath: release.classpath, flags: await toolFlags(release), command },
    { timeoutMs: TIMEOUT_MS, input: input.map((line) => `${JSON.stringify(line)}\n`).join("") },
  );
  if (exitCode !== 0) {
    throw new Error(`Cannot run ${source} with Kafka ${release.version}:\n${stderr}`);
  }
  return stdout
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Line);
}
