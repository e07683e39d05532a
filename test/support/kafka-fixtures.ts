/** The recordings of the newest Kafka release, which `npm run generate -- kafka` writes. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

export const KAFKA_FIXTURES = join(import.meta.dirname, "../fixtures/kafka-newest");

/** The lines of a recording, such as `levels` for `levels.jsonl`. */
export function kafkaFixture<Line>(name: string): Line[] {
  const text = readFileSync(join(KAFKA_FIXTURES, `${name}.jsonl`), "utf8");
  return text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Line);
}

/** A recording of several clusters. Each begins with a line that has the field `begin`. */
export function kafkaScenarios<Begin, Step>(name: string): { begin: Begin; steps: Step[] }[] {
  const scenarios: { begin: Begin; steps: Step[] }[] = [];
  for (const line of kafkaFixture<{ readonly begin?: Begin }>(name)) {
    if (line.begin === undefined) scenarios.at(-1)!.steps.push(line as Step);
    else scenarios.push({ begin: line.begin, steps: [] });
  }
  return scenarios;
}

/** The newest metadata.version of that release. */
export function newestLevel(): { readonly level: number; readonly name: string } {
  return kafkaFixture<{ level: number; name: string }>("levels").at(-1)!;
}
