/** The requests between controllers are Kafka's: an Apache controller answers them. */

import { expect, onTestFinished, test } from "vitest";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { METADATA_TOPIC } from "../../src/base/uuid.ts";
import { createApacheQuorum } from "../harness/kafka/apache-quorum.ts";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { testFolder } from "../support/command.ts";
import { OBSERVER_ID, startObserver } from "../support/observer.ts";

test("an observer fetches from a 3.9.2 controller in its older version, unless the cluster id differs", async () => {
  const apache = await createApacheQuorum({ folder: testFolder(), size: 1, version: "3.9.2" });
  onTestFinished(() => apache.kill());
  await apache.start();
  const client = await KafkaClient.open(Number(apache.bootstrap.split(":")[1]));
  onTestFinished(() => client.close());
  const observers = async () => {
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
    const response = await client.call("describeQuorum", { topics }, 1);
    const all = response.topics[0]!.partitions[0]!.observers;
    return all.filter(({ logEndOffset }) => logEndOffset > 0n).map(({ replicaId }) => replicaId);
  };

  const observer = await startObserver(apache);
  await observer.waitFor("role-changed", { role: "follower", leaderId: 1 });
  await expect.poll(observers).toEqual([OBSERVER_ID]);
  expect([...observer.events("peer-failed"), ...observer.events("controller-aborted")]).toEqual([]);

  const clusterId = randomKafkaId();
  const stranger = await startObserver({ clusterId, bootstrap: apache.bootstrap });
  expect(await stranger.waitFor("peer-failed")).toMatchObject({
    address: apache.bootstrap,
    cause: "different-cluster",
    detail: `it does not belong to the cluster ${clusterId}`,
  });
});
