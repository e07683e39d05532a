/** Records how a controller starts, and how it handles features, nodes, quotas and credentials. */

import { kafkaFixture, kafkaScenarios } from "../../support/kafka-fixtures.ts";
import { lowerFirst, type ReleaseFacts } from "./definitions.ts";
import {
  levelsIn,
  type Properties,
  type RecordedController,
  type Request,
} from "./recorded-controller.ts";

/** The oldest metadata.version that Quorate supports, and that of its new clusters. */
const OLDEST_LEVEL = "3.9-IV0";
const DEFAULT_LEVEL = "4.0-IV3";

type Named = readonly { readonly name: string }[];

/** The response to each version of ApiVersions. */
export async function recordApiVersions(controller: RecordedController, { apis }: ReleaseFacts) {
  await controller.newCluster({}, { level: DEFAULT_LEVEL });
  const body = { clientSoftwareName: "a", clientSoftwareVersion: "1" };
  // Kafka lists the features in the order of a hash table.
  const sorted = (features?: Named) => features?.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const lines = [];
  for (
    let version = 0;
    version <= apis.find(({ name }) => name === "ApiVersions")!.max;
    version++
  ) {
    const { answer } = await controller.prepare<{
      supportedFeatures?: Named;
      finalizedFeatures?: Named;
    }>({ api: "apiVersions", version, body });
    const supportedFeatures = sorted(answer.supportedFeatures);
    const finalizedFeatures = sorted(answer.finalizedFeatures);
    lines.push({ version, answer: { ...answer, supportedFeatures, finalizedFeatures } });
  }
  return lines;
}

/** The bootstrap records of a new cluster at each metadata.version. */
export async function recordFirstRecords(controller: RecordedController, facts: ReleaseFacts) {
  const levels = facts.levels.map(({ name }) => name);
  const lines = [];
  for (const level of levels.slice(levels.indexOf(OLDEST_LEVEL))) {
    const records = (await controller.newCluster({}, { level })).map(
      ({ schema, version, data }) => ({
        type: lowerFirst(schema).replace(/Record$/, ""),
        version,
        data,
      }),
    );
    lines.push({ level, records });
  }
  return lines;
}

/** Changes of feature levels, and registrations and removals of nodes. */
export async function recordFeatures(controller: RecordedController) {
  const lines: object[] = [];
  type Begin = { readonly level: string; readonly properties: Properties };
  for (const { begin, steps } of kafkaScenarios<Begin, Request>("features")) {
    const { level, properties } = begin;
    const levels = levelsIn(await controller.newCluster(properties, { level }));
    lines.push({ begin: { level, properties, levels } });
    for (const { api, version, body } of steps) {
      const sent = { ...body, clusterId: controller.clusterId };
      const { answer, records } = await controller.call({ api, version, body: sent });
      lines.push({ api, version, body, answer, records: records.map(({ hex }) => hex) });
    }
  }
  return lines;
}

/** Changes of quotas and SCRAM credentials, as bytes. */
export async function recordClientSettings(controller: RecordedController) {
  await controller.newCluster();
  const lines = [];
  for (const { api, requestHex } of kafkaFixture<{ api: string; requestHex: string }>(
    "client-settings",
  )) {
    const { responseHex, records } = await controller.send(requestHex);
    lines.push({ api, requestHex, responseHex, records: records.map(({ hex }) => hex) });
  }
  return lines;
}
