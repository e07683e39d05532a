/**
 * `npm run generate -- kafka <release>` writes test/fixtures/kafka-newest from a release of Apache
 * Kafka. It runs before Quorate knows that release, so it uses none of Quorate's schemas or rules.
 *
 * Where a fixture has requests, they are kept and sent again, and only Kafka's results are
 * replaced. To add a case, append a line with just the request, and record the release again.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fetchRelease, NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { KAFKA_FIXTURES } from "../../support/kafka-fixtures.ts";
import { recordAlterations, recordConfigValues, recordDescriptions } from "./configs.ts";
import {
  levelLines,
  messageLines,
  propertyTypes,
  releaseFacts,
  schemaLines,
} from "./definitions.ts";
import { recordPartitionChanges } from "./partition-changes.ts";
import { RecordedController } from "./recorded-controller.ts";
import {
  recordApiVersions,
  recordClientSettings,
  recordFeatures,
  recordFirstRecords,
} from "./requests.ts";

/** Records a release such as `4.4.0`, which becomes the newest one of all tests. */
export async function recordRelease(version: string): Promise<void> {
  if (!/^\d+\.\d+\.\d+$/.test(version)) {
    throw new Error(
      `Name a release with three numbers, such as: npm run generate -- kafka ${NEWEST_VERSION}`,
    );
  }
  const release = await fetchRelease(version);
  const facts = await releaseFacts(release);
  const controller = await RecordedController.start(release);
  const recorders: Record<string, () => readonly object[] | Promise<readonly object[]>> = {
    "schemas.jsonl": () => schemaLines(facts),
    "controller-apis.jsonl": () => facts.apis,
    "errors.jsonl": () => facts.errors.toSorted((a, b) => a.code - b.code),
    "levels.jsonl": () => levelLines(facts),
    "feature-levels.jsonl": () => facts.features,
    "configs.jsonl": () => facts.configs,
    "error-messages.jsonl": () => messageLines(facts),
    "api-versions.jsonl": () => recordApiVersions(controller, facts),
    "first-records.jsonl": () => recordFirstRecords(controller, facts),
    "features.jsonl": () => recordFeatures(controller),
    "client-settings.jsonl": () => recordClientSettings(controller),
    "config-values.jsonl": () => recordConfigValues(controller, facts),
    "config-descriptions.jsonl": () => recordDescriptions(controller),
    "config-alterations.jsonl": () => recordAlterations(controller),
    "partition-changes.jsonl": () => recordPartitionChanges(release),
  };
  const files = new Map([
    ["release.txt", [version]],
    ["property-types.txt", propertyTypes(facts)],
  ]);
  try {
    for (const [name, record] of Object.entries(recorders)) {
      const lines = (await record()).map((line) => JSON.stringify(line));
      files.set(name, lines);
      process.stdout.write(`${name}: ${lines.length} lines\n`);
    }
  } finally {
    await controller.close();
  }
  // Nothing is written before this point, so a failure does not leave a mixture of two releases.
  for (const [name, lines] of files) {
    writeFileSync(join(KAFKA_FIXTURES, name), `${lines.join("\n")}\n`);
  }
}
