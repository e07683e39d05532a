/** A controller responds to every decodable request, however implausible, and keeps running. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { SERVED_APIS } from "../../../../src/controller/requests/kafka/served-apis.ts";
import { APIS, type ApiName } from "../../../../src/protocol/apis.ts";
import type { Schema } from "../../../../src/protocol/schema/schema.ts";
import type { PartitionAt } from "../../../../src/state/model/metadata-view.ts";
import { hasMark, isIndexedBy } from "../../../../src/state/model/partition-mark.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { everyMark, markedPartitions } from "../../../support/marked-partitions.ts";
import { arbitraryMessage } from "../../protocol/arbitrary-message.ts";
import { HostileClient } from "./hostile-client.ts";
import { creation, joinBroker } from "./requests.ts";

const SEED = 20261123;
const REQUESTS_PER_VERSION = 12;

/** Replaces values so that they pass the first validations and reach the later ones. */
function plausible(cluster: Cluster, body: object): object {
  const known: Record<string, unknown> = {
    clusterId: cluster.document.clusterId,
    brokerId: 101,
    topicName: "__cluster_metadata",
    topicId: "AAAAAAAAAAAAAAAAAAAAAQ",
    partitionIndex: 0,
    partition: 0,
    voterId: 1,
  };
  const result: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(body)) {
    if (name in known) result[name] = known[name];
    else if (Array.isArray(value)) {
      result[name] = value.map((item) =>
        typeof item === "object" && item !== null && !(item instanceof Uint8Array)
          ? plausible(cluster, item)
          : item,
      );
    } else result[name] = value;
  }
  return result;
}

test.each(SERVED_APIS)("arbitrary %s requests do not stop a controller", async (api) => {
  const cluster = new Cluster({ seed: 5 });
  cluster.format();
  const leader = cluster.leader();
  joinBroker(cluster, cluster.connect(leader));
  const schema: Schema = APIS[api].request;
  for (let version = schema.minVersion; version <= schema.maxVersion; version++) {
    const bodies = await fc.sample(arbitraryMessage(schema, version), {
      numRuns: REQUESTS_PER_VERSION,
      seed: SEED + version,
    });
    for (const body of bodies) {
      for (const shape of [body, plausible(cluster, body)]) {
        for (const id of cluster.ids) {
          cluster.connect(id).post(api as ApiName, shape as never, version);
        }
      }
    }
    cluster.run(50);
  }
  cluster.run(3000);
  // Hostile votes may have caused an election, but there must be a leader.
  const after = cluster.connect(cluster.leader());
  const { topics } = after.call("createTopics", creation("after", 20_000));
  expect([ErrorCode.NONE, ErrorCode.INVALID_REPLICATION_FACTOR]).toContain(topics[0]?.errorCode);
});

const names = (found: Iterable<PartitionAt>) =>
  [...found].map(({ topicId, partitionIndex }) => `${topicId}-${partitionIndex}`);

/** Compares the partition indexes with a scan of all partitions. */
function expectExactIndexes(client: HostileClient): void {
  const view = client.view();
  const all = view
    .topics("", 10_000)
    .toSorted((a, b) => (a.topicId < b.topicId ? -1 : 1))
    .flatMap(({ topicId }) => [...view.partitions(topicId)]);
  expect(all.length).toBeGreaterThan(0);
  for (const mark of everyMark(view.brokers().map(({ brokerId }) => brokerId))) {
    const marked = all.filter(({ partition }) => hasMark(mark, partition));
    expect([mark, names(markedPartitions(view, mark))]).toEqual([mark, names(marked)]);
  }
  for (const { brokerId } of view.brokers()) {
    const own = all.filter(({ partition }) => isIndexedBy(brokerId, partition));
    expect([brokerId, names(view.partitionsOfBroker(brokerId))]).toEqual([brokerId, names(own)]);
  }
}

test.each([
  { metadataVersion: 21, authorizer: false },
  { metadataVersion: 25, authorizer: true },
  { metadataVersion: 33, authorizer: false },
  { metadataVersion: 33, authorizer: true },
])("a sequence of 1,000 arbitrary requests gets responses: %o", async (options) => {
  const client = await HostileClient.create({ seed: SEED + options.metadataVersion, ...options });
  for (let i = 0; i < 1000; i++) client.step();
  client.finish();
  expect(client.answered + client.closed).toBeGreaterThanOrEqual(client.sent);
  expectExactIndexes(client);
});
