/** The ends of the supported range: the oldest broker release and the newest metadata.version. */
import { afterEach, expect, test } from "vitest";
import { MetadataVersion } from "../../src/state/features/metadata-version.ts";
import { type Broker, createBroker, internalTopics } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { Quorate } from "../harness/quorate.ts";
import { readMetadataLog } from "../support/metadata-log.ts";

const cleanups: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function startCluster(
  release: string,
  versions: readonly string[],
): Promise<{ quorate: Quorate; session: ClientSession }> {
  const folder = makeTestFolder(`level-${release}`);
  cleanups.push(() => folder.remove());
  const quorate = await Quorate.startInOneProcess({ release });
  cleanups.push(() => quorate.close());
  const brokers: Broker[] = [];
  for (const [index, version] of versions.entries()) {
    const broker = await createBroker({
      version,
      nodeId: 11 + index,
      controllers: quorate.bootstrapControllers,
      clusterId: quorate.clusterId,
      folder: folder.path,
      properties: internalTopics(versions.length),
    });
    cleanups.push(() => broker.kill());
    await broker.start();
    brokers.push(broker);
  }
  for (const broker of brokers) await broker.waitRunning();
  const bootstrap = brokers.map((broker) => broker.bootstrap).join(",");
  const session = await ClientSession.start({ brokers: bootstrap });
  cleanups.push(() => session.close());
  return { quorate, session };
}

async function levelsOf(quorate: Quorate): Promise<Map<unknown, unknown>> {
  const records = await readMetadataLog(quorate);
  const levels = records.filter(({ type }) => type === "FEATURE_LEVEL_RECORD");
  return new Map(levels.map(({ data }) => [data.name, data.featureLevel]));
}

test("the newest brokers work in a cluster at the newest supported metadata.version", async () => {
  const { quorate, session } = await startCluster(NEWEST_VERSION, [NEWEST_VERSION, NEWEST_VERSION]);
  expect((await levelsOf(quorate)).get("metadata.version")).toBe(MetadataVersion.MAX_SUPPORTED);
  await session.createTopic("newest", { partitions: 4, replicationFactor: 2 });
  const produced = await session.produce("newest", { count: 1000, prefix: "m" });
  expect(produced).toMatchObject({ acknowledged: [[0, 999]], failures: 0 });
  const consumed = await session.consume("newest", { group: "g", count: 1000 });
  expect(consumed.received).toEqual({ m: [[0, 999]] });
});

test("a 3.9.2 broker works in a cluster at 3.9-IV0", async () => {
  const { quorate, session } = await startCluster("3.9", ["3.9.2"]);
  expect((await levelsOf(quorate)).get("metadata.version")).toBe(21);
  await session.createTopic("oldest", { partitions: 2, replicationFactor: 1 });
  const produced = await session.produce("oldest", { count: 1000, prefix: "m" });
  expect(produced).toMatchObject({ acknowledged: [[0, 999]], failures: 0 });
  const consumed = await session.consume("oldest", { group: "g", count: 1000 });
  expect(consumed.received).toEqual({ m: [[0, 999]] });
});
