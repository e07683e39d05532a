/**
 * Many brokers fetch a snapshot from a deployment under Miniflare, through a bridge and a link with
 * a delay.
 */

import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import type { KafkaSnapshot } from "../../../client/generated/types.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { METADATA_TOPIC } from "../../../src/base/uuid.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { Link } from "../../harness/network/link.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

const BROKERS = 100;
/** Long enough for all first parts to be unconfirmed at the same time. */
const ROUND_TRIP_MS = 300;

/** Rejects if the connection is closed. */
async function download(
  client: KafkaClient,
  replicaId: number,
  snapshot: KafkaSnapshot,
): Promise<Buffer> {
  const snapshotId = { endOffset: BigInt(snapshot.end_offset), epoch: snapshot.epoch };
  const parts: Uint8Array[] = [];
  for (let position = 0n; position < snapshot.size_bytes;) {
    const partitions = [{ currentLeaderEpoch: snapshot.epoch, snapshotId, position }];
    const { topics } = await client.call("fetchSnapshot", {
      replicaId,
      topics: [{ name: METADATA_TOPIC, partitions }],
    });
    const { errorCode, unalignedRecords } = topics[0]!.partitions[0]!;
    expect(errorCode).toBe(0);
    parts.push(unalignedRecords);
    position += BigInt(unalignedRecords.length);
  }
  return Buffer.concat(parts);
}

test("100 brokers fetch a snapshot at once, and none loses its connection", async () => {
  const deployment = await deploy({ controllerCount: 1 });
  onTestFinished(() => deployment.close());
  const [port = 0, linkPort = 0] = await freePorts(2);
  const token = await deployment.createCluster(port);
  const link = new Link(ROUND_TRIP_MS);
  await link.listen(LOOPBACK, linkPort, Number(new URL(deployment.url).port));
  onTestFinished(() => link.close());
  const url = `http://${LOOPBACK}:${linkPort}`;
  const bridge = await startBridge({ url, token, ports: new Map([[1, port]]), print: () => {} });
  onTestFinished(() => bridge.close());

  const admin = deployment.clientOf(token);
  const { cluster_id: clusterId } = (await admin.quorum.get()).value;
  const connect = () => KafkaClient.open(port);
  const broker = await SimulatedBroker.start({ clusterId, connect }, 11);
  onTestFinished(() => broker.stop());
  await admin.topics.create({ topic_name: "large", partitions_count: 9000, replication_factor: 1 });
  const { value: snapshot } = await admin.snapshots.create();
  expect(snapshot.size_bytes).toBeGreaterThan(512 * 1024);
  const expected = await buffer(admin.snapshots.download(snapshot.name));

  const clients = await Promise.all(Array.from({ length: BROKERS }, connect));
  await Promise.all(clients.map((client) => client.call("apiVersions", {}, 0)));
  const copies = await Promise.all(
    clients.map((client, index) => download(client, 100 + index, snapshot)),
  );
  expect(copies.filter((copy) => copy.equals(expected)).length).toBe(BROKERS);
});
