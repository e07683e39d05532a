/** A stock broker with the node ID and the single bootstrap server of Kafka's sample file. */

import { expect, onTestFinished, test } from "vitest";
import { createBroker } from "../harness/kafka/broker.ts";
import { TOOL_VERSION } from "../harness/kafka/releases.ts";
import { startDev } from "../support/dev-project.ts";
import { voterCommands } from "../support/voter-changes.ts";

test("a broker with node.id=2 joins npm start, and follows each controller as the leader", async () => {
  const { cwd, kafkaPort, client } = await startDev();
  const { cluster_id: clusterId, voters } = (await client.quorum.get()).value;
  const controllers = `localhost:${kafkaPort}`;
  const broker = await createBroker({
    version: TOOL_VERSION,
    nodeId: 2,
    controllers,
    clusterId,
    folder: cwd,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();

  for (const { replica_id: id } of voters) {
    await voterCommands(client).changes.lead(id);
    const { offset } = await client.topics.create({ topic_name: `under-${id}` });
    const fetchedEndOffset = async () => {
      const { observers } = (await client.quorum.get()).value;
      return observers.find(({ replica_id }) => replica_id === 2)?.log_end_offset ?? -1;
    };
    await expect.poll(fetchedEndOffset).toBeGreaterThan(offset!);
  }
});
