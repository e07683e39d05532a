/** Apache and Quorate controllers are voters of one quorum, and each kind leads the other. */

import { expect, test } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { MixedCluster, PATIENTLY, TIMEOUT_MS } from "./mixed-cluster.ts";

const QUORUMS = [
  { version: "3.9.2", isStatic: true },
  { version: "4.3.1", isStatic: false },
  { version: NEWEST_VERSION, isStatic: false },
];

test.for(QUORUMS)(
  "an Apache $version voter loads a snapshot of Quorate and leads, while Quorate serves the reads",
  { timeout: TIMEOUT_MS },
  async (release) => {
    const cluster = await MixedCluster.create({
      ...release,
      kinds: ["quorate", "quorate", "apache"],
    });
    const { quorum } = cluster;
    const http = cluster.http(1);
    await Promise.all([quorum.voter(1).start(), quorum.voter(2).start()]);
    await cluster.startBroker();
    await cluster.createTopic("in-snapshot");
    await http.snapshots.create();
    const { apache } = quorum.voter(3);
    await apache.start();
    await apache.waitRunning();
    await expect.poll(() => cluster.apacheSnapshots(3), PATIENTLY).toHaveLength(1);
    const registered = async () => (await http.controllers.list().all()).length;
    await expect.poll(registered, PATIENTLY).toBe(3);

    await quorum.elect("quorate");
    await http.topics.create({ topic_name: "over-http", replication_factor: 1 });
    const keyed = http.topics.delete("over-http", { idempotencyKey: "key" });
    await expect(keyed).rejects.toMatchObject({ status: 422, errorCode: 42202 });
    await expect(http.accessTokens.create({ principal: "User:a" })).rejects.toThrow(
      "The quorum has Apache controllers (3), whose snapshots would lose the token.",
    );

    const transfer = async () => (await http.quorum.transferLeadership(3)).value.leader_id;
    await expect.poll(transfer, PATIENTLY).toBe(3);
    await cluster.createTopic("by-apache");
    expect(await cluster.topicNames(2)).toEqual(["by-apache", "in-snapshot", "over-http"]);
    await expect(http.topics.delete("over-http")).rejects.toThrow(
      "The active controller (3) is an Apache controller",
    );
    expect((await http.quorum.get()).value).toMatchObject({ leader_id: 3, voters: { length: 3 } });
    expect((await http.gateway.isReady()).value).toEqual({ status: "ok", controller_id: 3 });
    const members = await http.quorum.listMembers().all();
    expect(members.map(({ state, faults }) => [state?.role, faults])).toEqual([
      ["follower", []],
      ["follower", []],
      ["apache", []],
    ]);
    const { data } = (await http.log.read({ types: ["TOPIC_RECORD"] })).value;
    expect(data).toHaveLength(3);
    await http.snapshots.create();
    await expect.poll(async () => (await readStatus(http)).health, PATIENTLY).toBe("healthy");
    const { voters } = (await http.quorum.diagnostics()).value;
    expect(voters[2]?.error).toBe("it is an Apache controller");

    await apache.kill();
    await cluster.createTopic("after-failover");
    await apache.start();
    await apache.waitRunning();
    await cluster.expectIntact();
  },
);

test.for(QUORUMS)(
  "a Quorate voter loads a snapshot of Apache $version, and leads two Apache voters",
  { timeout: TIMEOUT_MS },
  async (release) => {
    const cluster = await MixedCluster.create({
      ...release,
      kinds: ["quorate", "apache", "apache"],
      properties: { "metadata.log.max.record.bytes.between.snapshots": "2048" },
    });
    const { quorum } = cluster;
    await Promise.all([quorum.voter(2).start(), quorum.voter(3).start()]);
    await cluster.startBroker();
    await cluster.createTopic("in-snapshot");
    const first = await quorum.leader();
    await expect.poll(() => cluster.apacheSnapshots(first.id), PATIENTLY).not.toEqual([]);
    const { quorate } = quorum.voter(1);
    await quorate.start();
    await quorate.waitFor("snapshot-created", { reason: "fetched" });
    await expect.poll(() => cluster.topicNames(1), PATIENTLY).toEqual(["in-snapshot"]);

    // Only Quorate has the last record then, so no other voter can be elected.
    const leader = await quorum.elect("apache");
    const follower = quorum.voter(leader.id === 2 ? 3 : 2);
    await follower.kill();
    await cluster.createTopic("without-follower");
    await leader.kill();
    await follower.start();
    expect((await quorum.leader()).id).toBe(1);
    await leader.start();
    await cluster.createTopic("by-quorate");
    expect(await cluster.topicNames(1)).toEqual(["by-quorate", "in-snapshot", "without-follower"]);
    await cluster.untilCaughtUp();

    await quorate.stop();
    await cluster.createTopic("by-apache");
    await quorate.start();
    await cluster.expectIntact();
  },
);
