/**
 * HTTP brokers that lose disks: the elections, what the commands say, and the remedies that they
 * print.
 */

import { describe, expect, test } from "vitest";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { RestartCluster, withElr } from "./restart-cluster.ts";

const NEW_DISK = "NewDirectoryAAAAAAAAAA";
/** These brokers report no offsets. */
const ELECTION = "election unclean --accept unproven-leader --yes";

async function startWithTopic(replicas: number[], { elr = false, properties = {} } = {}) {
  const cluster = await RestartCluster.start({ properties, ...withElr(elr) });
  const { client } = cluster;
  await client.topics.delete("orders");
  await cluster.createTopic("t", 1, replicas);
  return {
    cluster,
    client,
    partition: async () => (await client.partitions.get("t", 0)).value,
    stop: (...ids: number[]) => cluster.stop(...ids),
    assign: (id: number, directory: string) => cluster.assignAll(id, "t", directory),
  };
}

/**
 * The replicas have left the ISR in the order 12, 13, 11. Broker 11 runs with a new disk, and
 * broker 12 with its old one.
 */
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
  ])(
    "no replica leads without an operator when the brokers start in the order %j",
    async (order) => {
      const { cluster, stop, assign, partition } = await startWithTopic([11, 12, 13], options);
      await stop(12, 13, 11);
      expect((await partition()).elr).toEqual(options.elr ? [11] : []);
      for (const id of order) {
        await cluster.register(id, id === 11 ? [NEW_DISK] : undefined);
        if (id === 11) await assign(11, NEW_DISK);
        expect((await partition()).leader_id).toBe(-1);
      }
      await cluster.command(ELECTION);
      expect((await partition()).leader_id).toBe(13);
    },
  );
});

test("the history survives a snapshot, the cleaning of the log, the loss of each controller's log, and a failover", async () => {
  const { cluster, client, partition } = await withEmptiedLeader(NO_RETENTION);
  const controllers = cluster.gateway.cluster;
  const { candidates } = await partition();
  const first = controllers.leader();
  const { end_offset: endOffset } = (await client.snapshots.create()).value;
  await cluster.runSeconds(2);
  expect(controllers.parts(first).metadata.log.startOffset).toBe(endOffset);
  for (const id of [...controllers.ids.filter((one) => one !== first), first]) {
    controllers.repair(id, { part: "log", detail: "a test" });
    await cluster.runSeconds(12);
  }
  expect(controllers.leader()).not.toBe(first);
  expect(controllers.parts(controllers.leader()).metadata.log.startOffset).toBe(endOffset);
  expect((await partition()).candidates).toEqual(candidates);
  expect(await faultsOf(cluster)).toEqual(["replica-emptied: broker 11"]);
  await cluster.register(13);
  await cluster.command(ELECTION);
  expect((await partition()).leader_id).toBe(13);
});

test("a fault and the commands name the emptied replica and the remedy, until an operator elects a leader", async () => {
  const { cluster } = await withEmptiedLeader();
  const say = async (line: string) => (await cluster.command(line)).join(" ").replace(/\s+/g, " ");
  await cluster.runSeconds(2);
  expect(await cluster.command("why t 0")).toContain(
    "The replica on broker 11 is in a new log directory, and probably emptied. An emptied replica is copied again from the leader of its partition. The controller will not elect a leader, because it cannot see which replica has the most records. Start broker 13, and run `quorate election unclean t 0`, which compares their logs.",
  );
  expect(await cluster.command("broker describe 11")).toContain(
    "Disk problem    Broker 11 has 1 replica in a new log directory, and probably emptied. An emptied replica is copied again from the leader of its partition.",
  );
  for (const command of ["status", "doctor"])
    expect(await say(command)).toContain(
      "Start the brokers of all replicas, and run `quorate election unclean` to elect",
    );

  await cluster.register(13);
  await cluster.runSeconds(2);
  expect(await faultsOf(cluster)).toEqual(["replica-emptied: broker 11"]);
  expect(await say("why t 0")).toContain("records. Run `quorate election unclean t 0`, which");
  await cluster.command(ELECTION);
  await cluster.runSeconds(2);
  expect(await faultsOf(cluster)).toEqual([]);
  expect(await say("why t 0")).toContain(
    "Broker 13 became the leader, because the replica on broker 11 lost its disk, and an unclean election chose one with data, which can lack the newest records",
  );
});

test.each([false, true])(
  "the printed remedy ends the decommission of a dead broker with an only replica (after a reassignment: %s)",
  async (isReassigned) => {
    const { cluster, client, stop, partition } = await startWithTopic([11]);
    const operation = async () => (await client.operations.current()).value;
    await stop(11);
    await cluster.command("broker decommission 11 --execute");
    await cluster.runSeconds(2);
    expect((await operation())?.blockers[0]?.reason).toContain("--leader <id> --accept data-loss");
    expect((await cluster.command("election unclean t 0 --yes")).at(-1)).toContain(
      "still offline: no replica is available",
    );
    expect(cluster.notes.at(-1)).toContain("--leader <id> --accept data-loss");
    expect((await cluster.command("election unclean t 0 --leader 12 --yes"))[0]).toBe(2);

    if (isReassigned) await client.reassignments.start("t", 0, [12]);
    const restart = "election unclean t 0 --leader 12 --accept data-loss --yes";
    expect((await cluster.command(restart))[0]).toBe(0);
    await cluster.runSeconds(10);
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
