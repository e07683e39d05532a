/**
 * Three `quorate controller` processes with controller.quorum.voters, and a stock broker with the
 * same property.
 */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { ZERO_UUID } from "../../src/base/uuid.ts";
import { startControllers } from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { testFolder } from "../support/command.ts";

const IDS = [0, 7, 2_147_483_647];
const TOPIC = { partitions: 1, replicationFactor: 1 };

test("a broker of a static quorum with any ids creates topics before and after the loss of the leader", async () => {
  const folder = testFolder();
  const format = { clusterId: "my-cluster/1", releaseVersion: "3.9" };
  const quorum = await startControllers({ folder, ids: IDS, isStatic: true, format });
  onTestFinished(quorum.close);
  const { clusterId, controllers } = quorum;
  const voters = controllers.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join();
  const broker = await createBroker({
    version: "3.9.2",
    nodeId: 1,
    controllers: "",
    clusterId,
    folder,
    properties: { "controller.quorum.voters": voters },
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("before", TOPIC);

  const { value } = await new QuorateClient({ url: controllers[0].baseUrl }).quorum.get();
  expect(value).toMatchObject({
    cluster_id: "my-cluster/1",
    voters: IDS.map((id) => ({ replica_id: id, directory_id: ZERO_UUID })),
  });
  await controllers.find(({ id }) => id === value.leader_id)?.stop("SIGKILL");
  await session.createTopic("after", TOPIC);
  const after = await session.quorum();
  expect(after.voters.map(({ id }) => id)).toEqual(IDS);
  expect(after.epoch).toBeGreaterThan(value.leader_epoch);
});
