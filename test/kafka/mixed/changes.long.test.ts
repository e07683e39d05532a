/** Changes of the metadata and of the voters that the other kind of controller has to replay. */

import { expect, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { MAX_ROW_BYTES } from "../../../src/base/row-overflow.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { AclOperation } from "../../../src/protocol/acl-vocabulary.ts";
import { MixedCluster, PATIENTLY, TIMEOUT_MS } from "./mixed-cluster.ts";

const AUTHORIZER = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
};

const BROKER_UUID = "AAAAAAAAAAAAAAAAAAAQAA";
const FEATURES = ["group", "transaction", "eligible.leader.replicas", "share", "streams"].map(
  (name) => ({ name: `${name}.version`, minSupportedVersion: 0, maxSupportedVersion: 9 }),
);

function acls(count: number, nameLength: number) {
  return Array.from({ length: count }, (_, index) => ({
    resourceType: 2,
    resourceName: String(index).padStart(nameLength, "t"),
    resourcePatternType: 3,
    principal: "User:alice",
    host: "*",
    operation: AclOperation.READ,
    permissionType: 3,
  }));
}

test(
  "a batch and a record of Apache that exceed a database row reach Quorate voters in the log and in a snapshot",
  async () => {
    const cluster = await MixedCluster.create({
      version: "4.3.1",
      kinds: ["quorate", "apache", "quorate"],
      properties: { ...AUTHORIZER, "metadata.log.max.record.bytes.between.snapshots": "1000000" },
    });
    const { quorum } = cluster;
    await Promise.all([quorum.voter(1).start(), quorum.voter(2).start()]);
    const transfer = async () => (await cluster.http(1).quorum.transferLeadership(2)).value;
    await expect.poll(transfer, PATIENTLY).toMatchObject({ leader_id: 2 });
    const listeners = Array.from({ length: 100 }, (_, index) => ({
      name: `L${index}`,
      host: "h".repeat(32_000),
      port: 1 + index,
    }));
    const features = [
      { name: "metadata.version", minSupportedVersion: 1, maxSupportedVersion: 99 },
      { name: "kraft.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
      ...FEATURES,
    ];
    const registration = {
      brokerId: 77,
      clusterId: quorum.clusterId,
      incarnationId: BROKER_UUID,
      logDirs: [BROKER_UUID],
      listeners,
      features,
    };
    const register = async () => (await cluster.call("brokerRegistration", registration)).errorCode;
    await expect.poll(register, PATIENTLY).toBe(0);
    const creations = acls(1000, MAX_ROW_BYTES / 800);
    const create = async () =>
      (await cluster.call("createAcls", { creations })).results[0]?.errorCode;
    await expect.poll(create, PATIENTLY).toBe(0);
    await expect.poll(() => cluster.apacheSnapshots(2), PATIENTLY).not.toEqual([]);
    await expect.poll(transfer, PATIENTLY).toMatchObject({ leader_id: 2 });

    const { quorate } = quorum.voter(3);
    await quorate.start();
    const { sizeBytes } = await quorate.waitFor("snapshot-created", { reason: "fetched" });
    expect(sizeBytes).toBeGreaterThan(MAX_ROW_BYTES);
    const count = async () => (await cluster.http(3).acls.search().all()).length;
    await expect.poll(count, PATIENTLY).toBe(creations.length);
    for (const id of [1, 3]) {
      await cluster.http(id).snapshots.create();
      expect((await cluster.http(id).brokers.get(77)).value.listeners).toHaveLength(
        listeners.length,
      );
    }
    await cluster.expectIntact();
  },
  TIMEOUT_MS,
);

test(
  "an Apache voter replays the changes of a Quorate leader, reports its listeners, and is removed and added",
  async () => {
    const [otherPort] = await freePorts(1);
    const cluster = await MixedCluster.create({
      version: "4.3.1",
      kinds: ["quorate", "quorate", "apache"],
      format: { releaseVersion: "3.9" },
      properties: ({ id, address }) => ({
        ...AUTHORIZER,
        ...(id === 3 && {
          "controller.listener.names": "CONTROLLER,OTHER",
          "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,OTHER:PLAINTEXT",
          listeners: `CONTROLLER://${address},OTHER://127.0.0.1:${otherPort}`,
        }),
      }),
    });
    const { quorum } = cluster;
    const http = cluster.http(1);
    await quorum.start();
    await quorum.elect("quorate");
    const broker = await cluster.startBroker();
    const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
    const listeners = async () => {
      const { nodes } = await cluster.call("describeQuorum", { topics });
      return nodes.find(({ nodeId }) => nodeId === 3)?.listeners.length;
    };
    await expect.poll(listeners, PATIENTLY).toBe(2);

    const upgrade = async (level: number) => {
      const featureUpdates = [
        { feature: "metadata.version", maxVersionLevel: level, upgradeType: 1 },
      ];
      return (await cluster.call("updateFeatures", { featureUpdates })).errorMessage;
    };
    await expect
      .poll(() => upgrade(33), PATIENTLY)
      .toContain("Controller 3 only supports versions");
    await expect.poll(() => upgrade(30), PATIENTLY).toBeNull();
    const configs = [{ name: "retention.ms", value: "1000" }];
    await http.topics.create({ topic_name: "a", replication_factor: 1, configs });
    await http.topics.addPartitions("a", { partitions_count: 3 });
    await cluster.call("createAcls", { creations: acls(3, 5) });
    await cluster.call("allocateProducerIds", { brokerId: 101, brokerEpoch: broker.epoch });
    await broker.sendHeartbeat(true);
    await broker.sendHeartbeat(false);
    await http.topics.delete("a");

    const voterIds = async () =>
      (await http.quorum.listVoters().all()).map((one) => one.replica_id);
    await http.quorum.removeVoter(3);
    expect(await voterIds()).toEqual([1, 2]);
    await http.accessTokens.create({ principal: "User:alice" });
    const add = () => http.quorum.addVoter({ controller_id: 3 }).then(voterIds, voterIds);
    await expect.poll(add, PATIENTLY).toEqual([1, 2, 3]);
    const transfer = async () => (await http.quorum.transferLeadership(3)).value.leader_id;
    await expect.poll(transfer, PATIENTLY).toBe(3);
    await cluster.createTopic("by-apache");
    await cluster.expectIntact();
  },
  TIMEOUT_MS,
);
