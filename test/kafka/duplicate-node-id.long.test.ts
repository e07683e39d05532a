/**
 * A second broker process with the node id of a registered broker must not affect the registered
 * one.
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { Quorate } from "../harness/quorate.ts";
import { readMetadataLog } from "../support/metadata-log.ts";

const PARTITIONS = 5;

const folder = makeTestFolder("duplicate-node-id");
let quorate: Quorate;
let registered: Broker;
let duplicate: Broker;
let session: ClientSession;

async function brokerIn(name: string): Promise<Broker> {
  const broker = await createBroker({
    version: "4.3.1",
    nodeId: 21,
    controllers: quorate.bootstrapControllers,
    clusterId: quorate.clusterId,
    folder: join(folder.path, name),
    properties: { "initial.broker.registration.timeout.ms": "600000" },
  });
  await broker.start();
  return broker;
}

/** The number of AssignReplicasToDirs requests that the controllers have answered. */
async function directoryAssignments(): Promise<number> {
  const response = await fetch(`${(await quorate.active()).baseUrl}/metrics`);
  const counts = (await response.text())
    .split("\n")
    .filter(
      (line) => line.startsWith("quorate_requests_total") && line.includes("AssignReplicasToDirs"),
    );
  return counts.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

beforeAll(async () => {
  quorate = await Quorate.startInOneProcess();
  registered = await brokerIn("registered");
  await registered.waitRunning();
  session = await ClientSession.start({ brokers: registered.bootstrap });
});

afterAll(async () => {
  await session?.close();
  await Promise.all([registered?.kill(), duplicate?.kill()]);
  await quorate?.close();
  folder.remove();
});

test("a duplicate node id takes no partition from the registered broker", async () => {
  await session.createTopic("t", { partitions: PARTITIONS, replicationFactor: 1 });
  expect(await directoryAssignments()).toBe(0);
  duplicate = await brokerIn("duplicate");
  // The duplicate reads the log and claims the partitions for its own directory.
  await waitUntil("the duplicate has sent its directories", 60_000, async () => {
    return (await directoryAssignments()) > 0;
  });
  const client = { "request.timeout.ms": "5000", "delivery.timeout.ms": "60000" };
  const messages = { prefix: "m", count: 100, client };
  const { acknowledged, failures } = await session.produce("t", messages);
  expect({ acknowledged, failures }).toEqual({ acknowledged: [[0, 99]], failures: 0 });
  const log = await readMetadataLog(quorate);
  expect(log.filter(({ type }) => type === "PARTITION_CHANGE_RECORD")).toEqual([]);
});

test("the duplicate leads the partitions once the registered broker is gone", async () => {
  // The controller sees the same when a broker restarts with a new disk before its session ends.
  await registered.kill();
  await duplicate.waitRunning();
  const client = new QuorateClient({ url: (await quorate.active()).baseUrl });
  const leaders = async () => (await client.partitions.list("t").all()).map((one) => one.leader_id);
  await expect.poll(leaders).toEqual(Array(PARTITIONS).fill(21));
});
