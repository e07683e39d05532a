/** Brokers on HTTP that lose disks: the elections, what the commands say, and the remedies that they print. */

import { describe, expect, test } from "vitest";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { RestartCluster } from "./restart-cluster.ts";

const NEW_DISK = "NewDirectoryAAAAAAAAAA";
const PARTITION = [{ topic_name: "t", partition_id: 0 }];

async function startWithTopic(replicas: number[], { elr = false, properties = {} } = {}) {
  const cluster = await RestartCluster.start({ properties, metadataVersion: elr ? 26 : 25 });
  const { client } = cluster;
  await client.topics.delete("orders");
  await cluster.createTopic("t", 1, replicas);
  const topicId = (await client.topics.get("t")).value.topic_id!;
  return {
    cluster,
    client,
    partition: async () => (await client.partitions.get("t", 0)).value,
    async stop(...ids: number[]) {
      for (const id of ids) {
        const broker_epoch = cluster.running.get(id)!;
        const request = { current_metadata_offset: 0, want_fence: true, want_shut_down: true };
        await client.brokers.heartbeat(id, { broker_epoch, ...request });
        cluster.running.delete(id);
      }
    },
    async assign(id: number, directory_id: string) {
      await client.brokers.assignDirectories(id, {
        broker_epoch: cluster.running.get(id)!,
        partitions: [{ topic_id: topicId, partition_id: 0, directory_id }],
      });
    },
  };
}

/** The replicas have left the ISR in the order 12, 13, 11. Broker 11 runs with a new disk, and broker 12 with its old one. */
async function withEmptiedLeader(properties = {}) {
  const started = await startWithTopic([11, 12, 13], { properties });
  await started.stop(12, 13, 11);
  await started.cluster.register(11, [NEW_DISK]);
  await started.assign(11, NEW_DISK);
  await started.cluster.register(12);
  return started;
}

async function faultsOf({ client }: RestartCluster): Promise<string[]> {
  const { data } = (await client.quorum.listMembers().first()).value;
  return data.flatMap(({ faults }) => faults.map(({ name, detail }) => `${name}: ${detail}`));
}

describe.each([{ elr: false }, { elr: true }])("with ELR $elr", (options) => {
  test.each([
    [[11, 12, 13]],
    [[11, 13, 12]],
    [[12, 11, 13]],
    [[12, 13, 11]],
    [[13, 11, 12]],
    [[13, 12, 11]],
  ])("only the best survivor leads when the brokers start in the order %j", async (order) => {
    const { cluster, stop, assign, partition } = await startWithTopic([11, 12, 13], options);
    await stop(12, 13, 11);
    expect((await partition()).elr).toEqual(options.elr ? [11] : []);
    for (const id of order) {
      await cluster.register(id, id === 11 ? [NEW_DISK] : undefined);
      if (id === 11) await assign(11, NEW_DISK);
      const isElectable = cluster.running.has(11) && cluster.running.has(13);
      expect((await partition()).leader_id).toBe(isElectable ? 13 : -1);
    }
  });
});

test("the history survives a snapshot, the cleaning of the log, the loss of each controller's log, and a failover", async () => {
  const { cluster, client, partition } = await withEmptiedLeader(NO_RETENTION);
  const controllers = cluster.gateway.cluster;
  const { candidates } = await partition();
  const first = controllers.leader();
  const { end_offset: endOffset } = (await client.snapshots.create()).value;
  await cluster.run(2);
  expect(controllers.parts(first).metadata.log.startOffset).toBe(endOffset);
  for (const id of [...controllers.ids.filter((one) => one !== first), first]) {
    controllers.repair(id, { part: "log", detail: "a test" });
    await cluster.run(12);
  }
  expect(controllers.leader()).not.toBe(first);
  expect(controllers.parts(controllers.leader()).metadata.log.startOffset).toBe(endOffset);
  expect((await partition()).candidates).toEqual(candidates);
  expect(await faultsOf(cluster)).toEqual(["replica-emptied: broker 11"]);
  await cluster.register(13);
  expect((await partition()).leader_id).toBe(13);
});

test("a fault and the commands name the emptied replica until the best survivor returns", async () => {
  const { cluster, client } = await withEmptiedLeader();
  await cluster.run(2);
  expect(await faultsOf(cluster)).toEqual(["replica-emptied: broker 11"]);
  expect(await cluster.command("why t 0")).toContain(
    "The replica on broker 11 is emptied by the loss of a disk. An emptied replica is copied again from the leader of its partition. The partition gets a leader when broker 13 returns. `quorate election unclean t 0` shows the other choices, which can lose records.",
  );
  expect(await cluster.command("broker describe 11")).toContain(
    "Disk problem    Broker 11 has 1 replica emptied by the loss of a disk. An emptied replica is copied again from the leader of its partition.",
  );

  await cluster.register(13);
  await cluster.run(2);
  expect(await faultsOf(cluster)).toEqual([]);
  const [election] = await client.history.ofPartition("t", 0).all();
  expect(election?.batch?.cause).toEqual({ reason: "emptied-replica" });
  expect(await cluster.command("why t 0")).toContain(
    "Broker 13 became the leader, because the replica on broker 11 lost its disk, and an unclean election chose one with data, which can lack the newest records.",
  );
});

test("election unclean shows the candidates, and elects the best active one", async () => {
  const { cluster, partition } = await withEmptiedLeader();
  expect(await cluster.command("election unclean t 0 --yes")).toEqual([
    0,
    "TOPIC  PARTITION  RESULT",
    "t      0          elected",
  ]);
  expect(cluster.notes.map((line) => line.split(/ {2,}/))).toEqual([
    ["Candidates, probably the most complete first:"],
    ["PARTITION", "BROKER", "LEFT THE ISR", "STATE"],
    ["t/0", "13", expect.stringMatching(/^partition epoch 2, \d{4}-/), "not active"],
    ["t/0", "12", expect.stringMatching(/^partition epoch 1, \d{4}-/), "active"],
    ["t/0", "11", "still in it", "active; emptied by the loss of a disk"],
    [expect.stringContaining("kafka-transactions.sh find-hanging")],
  ]);
  expect((await partition()).leader_id).toBe(12);
});

test("a chosen leader must be available, and needs consent if it has no data", async () => {
  const { cluster, client, partition } = await withEmptiedLeader();
  await cluster.register(14);
  const choose = async (leader_id: number, accept_data_loss = false) => {
    const request = { partitions: PARTITION, leader_id, accept_data_loss };
    const { value } = await client.elections.elect({ election_type: "UNCLEAN", ...request });
    return value.data.map(({ error, message }) => error && `${error}: ${message}`)[0];
  };
  expect(await choose(13, true)).toBe("ELIGIBLE_LEADERS_NOT_AVAILABLE: Broker 13 is not active.");
  expect(await choose(14, true)).toBe(
    "POLICY_VIOLATION: Broker 14 has no replica. Elect broker 12, which is active and has one.",
  );
  expect(await choose(11)).toMatch(/^POLICY_VIOLATION: The replica on broker 11 was emptied, so/);
  expect((await partition()).leader_id).toBe(-1);
  expect(await choose(11, true)).toBeNull();
  expect(await partition()).toMatchObject({ leader_id: 11, isr: [11], replica_ids: [11, 12, 13] });
  expect(await choose(12)).toMatch(/^ELECTION_NOT_NEEDED/);
  for (const incomplete of [
    { election_type: "PREFERRED", partitions: PARTITION, leader_id: 12 },
    { election_type: "UNCLEAN", leader_id: 12 },
    { election_type: "UNCLEAN", partitions: PARTITION, accept_data_loss: true },
  ] as const)
    await expect(client.elections.elect(incomplete)).rejects.toMatchObject({ status: 400 });
});

test("--leader elects a survivor that is not the best one", async () => {
  const { cluster, stop, partition } = await startWithTopic([11, 12, 13]);
  await stop(12, 13, 11);
  for (const id of [12, 13]) await cluster.register(id);
  await cluster.command("election unclean t --leader 12 --yes");
  expect(await partition()).toMatchObject({ leader_id: 12, isr: [12] });
});

test("a restart on a new broker replaces the least complete replica", async () => {
  const { cluster, stop, partition } = await startWithTopic([11, 12], { elr: true });
  await stop(12, 11);
  await cluster.command("election unclean t --leader 13 --accept data-loss --yes");
  expect(await partition()).toMatchObject({ leader_id: 13, replica_ids: [13, 11], elr: [] });
});

test.each([false, true])(
  "the printed remedy ends the decommission of a dead broker with an only replica (after a reassignment: %s)",
  async (isReassigned) => {
    const { cluster, client, stop, partition } = await startWithTopic([11]);
    const operation = async () => (await client.operations.current()).value;
    await stop(11);
    await cluster.command("broker decommission 11 --execute");
    await cluster.run(2);
    expect((await operation())?.blockers[0]?.reason).toContain("--leader <id> --accept data-loss");
    expect((await cluster.command("election unclean t 0 --yes")).at(-1)).toContain(
      "no replica with data is available; to restart the partition empty, add --leader <id> --accept data-loss",
    );
    expect((await cluster.command("election unclean t 0 --leader 12 --yes"))[0]).toBe(2);

    if (isReassigned) await client.reassignments.start("t", 0, [12]);
    const choice = isReassigned ? "" : " --leader 12 --accept data-loss";
    expect((await cluster.command(`election unclean t 0 --yes${choice}`))[0]).toBe(0);
    await cluster.run(10);
    expect(await partition()).toMatchObject({ leader_id: 12, replica_ids: [12] });
    expect((await operation())?.state).toBe("completed");
  },
);

test("the commands name a directory that a broker has registered without", async () => {
  const { cluster, stop } = await startWithTopic([11]);
  await stop(11);
  await cluster.register(11, [NEW_DISK]);
  const problem =
    "in a log directory that the broker no longer has. Restart the broker with that directory.";
  for (const command of ["why t 0", "broker describe 11", "doctor"])
    expect((await cluster.command(command)).join(" ").replace(/\s+/g, " ")).toContain(problem);
});

test("the commands name a failed directory", async () => {
  const { cluster, client, stop, assign } = await startWithTopic([11, 12]);
  await stop(12);
  await cluster.register(12, [NEW_DISK, "Directory12AAAAAAAAAAA"]);
  await assign(12, NEW_DISK);
  await client.brokers.heartbeat(12, {
    broker_epoch: cluster.running.get(12)!,
    current_metadata_offset: 0,
    offline_log_dirs: [NEW_DISK],
  });
  const problem = `Broker 12 has 1 replica in a failed log directory (${NEW_DISK}). Repair or replace the disk, and restart the broker. To replace such replicas on other brokers instead, use \`quorate reassignment repair\`.`;
  for (const command of ["broker describe 12", "doctor"])
    expect((await cluster.command(command)).join(" ").replace(/\s+/g, " ")).toContain(problem);
  expect(await cluster.command("why t 0")).toContain(
    "The replica on broker 12 is in a failed log directory. Repair or replace the disk, and restart the broker.",
  );
});
