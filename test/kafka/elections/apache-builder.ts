/**
 * Lets the PartitionChangeBuilder of a Kafka release build the records for many states, in one JVM.
 */

import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { PartitionChange } from "../../../src/state/partitions/partition-change.ts";
import { startJava } from "../../harness/kafka/jvm.ts";
import { fetchRelease } from "../../harness/kafka/releases.ts";
import { toolFlags } from "../../harness/kafka/tools.ts";
import type { Change } from "./changes.ts";
import type { State } from "./states.ts";

/** The fields of a PartitionChangeRecord; null if nothing changes. */
export type ChangeRecord = PartitionChange["data"] | null;

export interface Question extends State {
  readonly changes: readonly Change[];
}

const PROGRAM = join(import.meta.dirname, "../../harness/kafka/java/PartitionChanges.java");
/** The JVM works on these questions while the caller handles earlier records. */
const QUESTIONS_AHEAD = 200;

/** Yields each question with one record for each of its changes. Throws if the JVM ends early. */
export async function* apacheRecords(
  version: string,
  questions: Iterable<Question>,
): AsyncGenerator<readonly [Question, readonly ChangeRecord[]]> {
  const release = await fetchRelease(version);
  const child = startJava({
    classpath: release.classpath,
    flags: [...(await toolFlags(release)), "-XX:TieredStopAtLevel=4"],
    command: [PROGRAM],
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  // The end of the output reports a JVM that has ended.
  child.stdin?.on("error", () => undefined);
  const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
  const pending: Question[] = [];
  const nextAnswer = async () => {
    const { done, value } = await lines.next();
    if (done === true) throw new Error(`The JVM has ended at ${JSON.stringify(pending[0])}.`);
    return [pending.shift()!, JSON.parse(value) as ChangeRecord[]] as const;
  };
  try {
    for (const question of questions) {
      pending.push(question);
      child.stdin?.write(`${JSON.stringify(question)}\n`);
      if (pending.length > QUESTIONS_AHEAD) yield await nextAnswer();
    }
    while (pending.length > 0) yield await nextAnswer();
  } finally {
    child.kill("SIGKILL");
    await exited;
  }
}
