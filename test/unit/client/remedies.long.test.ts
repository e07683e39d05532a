/**
 * Each refusal and wait of the operations, the stop check and maintenance: its reason, and that its
 * printed remedy ends it.
 */

import { describe, expect, test } from "vitest";
import { RestartCluster, withElr } from "./restart-cluster.ts";

const [FIRST_DISK, SECOND_DISK] = ["FirstDirectoryAAAAAAAA", "SecondDirectoryAAAAAAA"];
const FAILED = `a failed log directory (${SECOND_DISK}). Repair or replace the disk, and restart the broker.`;
const CANCEL = "Otherwise cancel the operation with `quorate reassignment cancel`.";

/** The brokers 11 to 15, of which 14 has two directories, and the topic t. */
async function startWith(minIsr: number, ...replicas: number[][]) {
  const properties = { "broker.session.timeout.ms": "6000000" };
  const cluster = await RestartCluster.start({ properties, metadataVersion: 30 }, {});
  const { client } = cluster;
  await client.topics.delete("orders");
  await cluster.register(14, [FIRST_DISK, SECOND_DISK]);
  await cluster.register(15);
  await cluster.createTopic("t", minIsr, ...replicas);
  const topicId = (await client.topics.get("t")).value.topic_id!;
  const beat = (id: number, fields: object) =>
    client.brokers.heartbeat(id, {
      broker_epoch: cluster.running.get(id)!,
      current_metadata_offset: 2 ** 40,
      ...fields,
    });
  const self = {
    cluster,
    client,
    beat,
    operation: async () => (await client.operations.current()).value!,
    replicas: async () => (await client.partitions.list("t").all()).map((one) => one.replica_ids),
    /** Lets a second pass, and returns the exit status and the whole output in one line. */
    async say(line: string): Promise<string> {
      await cluster.runSeconds(0);
      const printed = await cluster.command(line).catch((error: Error) => [error.message]);
      await cluster.runSeconds(0);
      return [...printed, ...cluster.notes].join(" ").replace(/\s+/g, " ");
    },
    /** Runs the printed command that begins with `start`, with values for its placeholders. */
    async follow(text: string, start: string, values: Record<string, string | number> = {}) {
      const [, line] = new RegExp(`\`quorate (${start}[^\`]*)\``).exec(text) ?? [];
      expect(line, text).toBeDefined();
      const all: typeof values = { topic: "t", partition: 0, ...values };
      const command = line!.replace(/<(\w+)>/g, (_, name) => String(all[name]));
      const printed = await self.say(command);
      // These brokers report no sizes, so a command that copies data names a further option.
      const [, option] = /add `(--accept unknown-sizes)`/.exec(printed) ?? [];
      return option === undefined ? printed : self.say(`${command} ${option}`);
    },
    async stop(id: number) {
      await beat(id, { want_fence: true, want_shut_down: true });
      cluster.running.delete(id);
    },
    async restart(id: number) {
      if (cluster.running.has(id)) await self.stop(id);
      await cluster.register(id, id === 14 ? [FIRST_DISK, SECOND_DISK] : undefined);
    },
    /**
     * The second directory of broker 14 fails, with its replica of the first partition if there is
     * one.
     */
    async failDisk() {
      await client.brokers.assignDirectories(14, {
        broker_epoch: cluster.running.get(14)!,
        partitions: [{ topic_id: topicId, partition_id: 0, directory_id: SECOND_DISK }],
      });
      await beat(14, { offline_log_dirs: [SECOND_DISK] });
    },
    async assign(...targets: number[][]) {
      const assignments = targets.map((ids, partition_id) => ({
        topic_name: "t",
        partition_id,
        replicas: ids,
      }));
      await client.operations.start({ goal: "assignments", assignments });
      await cluster.runSeconds(0);
    },
    /**
     * Lets the replicas on running brokers join their ISRs until nothing changes. Returns the state
     * of the operation.
     */
    async catchUp(exceptIds: number[] = []) {
      for (let isChanged = true; isChanged;) {
        await cluster.runSeconds(2);
        isChanged = false;
        for (const one of await client.partitions.list("t").all()) {
          const isr = one.replica_ids.filter(
            (id) => cluster.running.has(id) && !exceptIds.includes(id),
          );
          if (one.leader_id < 0 || isr.length === one.isr.length) continue;
          cluster.setIsr("t", one.partition_id, isr);
          isChanged = true;
        }
      }
      return (await client.operations.current()).value?.state;
    },
  };
  return self;
}

type Started = Awaited<ReturnType<typeof startWith>>;

/** What can keep broker 14 from getting a replica: the reason, its cause, and the remedy. */
const OBSTACLES: [string, (s: Started) => unknown, (s: Started, text: string) => unknown][] = [
  ["Broker 14 is fenced. Start it again.", (s) => s.stop(14), (s) => s.restart(14)],
  [`Broker 14 has ${FAILED}`, (s) => s.failDisk(), (s) => s.restart(14)],
  [
    'Broker 14 is in maintenance for "roll". When that work is done, run `quorate broker maintenance disable 14`.',
    (s) => s.say("broker maintenance enable 14 --holder roll"),
    (s, text) => s.follow(text, "broker maintenance"),
  ],
];

describe("an operation", () => {
  test.each(OBSTACLES)("waits for a destination: %s", async (reason, cause, remedy) => {
    const s = await startWith(1, [11]);
    await cause(s);
    await s.assign([14]);
    const text = await s.say("reassignment list");
    expect(text).toContain(`Blocked t/0: ${reason} ${CANCEL}`);
    expect(text).toContain("State running, stalled");
    await remedy(s, text);
    expect([await s.catchUp(), await s.replicas()]).toEqual(["completed", [[14]]]);
  });

  test("prints a remedy once for all partitions that need it", async () => {
    const s = await startWith(1, [11], [12], [11], [12]);
    await s.stop(15);
    await s.assign([14], [14], [15], [15]);
    await s.stop(14);
    const text = await s.say("reassignment list");
    expect(text.match(/(Stalled|Blocked) [^.]*/g)).toEqual([
      "Stalled t/0, t/1: Broker 14 is fenced",
      "Blocked t/2, t/3: Broker 15 is fenced",
    ]);
  });

  test("names the failed directory of a new replica, and ends with the printed cancellation", async () => {
    const s = await startWith(1, [11]);
    await s.assign([14]);
    await s.failDisk();
    const text = await s.say("reassignment list");
    expect(text).toContain(`Stalled t/0: The replica on broker 14 is in ${FAILED} ${CANCEL}`);
    await s.follow(text, "reassignment cancel");
    expect([await s.catchUp(), await s.replicas()]).toEqual(["cancelled", [[11]]]);
  });

  test("whose destination dies ends with the printed extension, which keeps both brokers closed", async () => {
    const s = await startWith(1, ...Array(12).fill([11, 12, 13]));
    await s.client.operations.start({ goal: "decommission", broker_ids: [13] });
    await s.cluster.runSeconds(0);
    await s.stop(14);
    expect(await s.catchUp()).toBe("running");
    expect(await s.say("broker decommission 14")).toContain(
      "The plan includes the decommission of broker 13, which --execute would extend.",
    );
    const text = await s.say("reassignment list");
    expect(await s.follow(text, "broker decommission 14")).toContain(
      "the decommission of brokers 13, 14",
    );
    expect(await s.catchUp()).toBe("completed");
    expect((await s.replicas()).map((ids) => ids.toSorted())).toEqual(Array(12).fill([11, 12, 15]));
    expect((await s.operation()).leaving_broker_ids).toEqual([13, 14]);
  });

  test.each([
    ["starting the broker", (s: Started) => s.restart(11)],
    [
      "an unclean election",
      async (s: Started, text: string) => {
        const choices = await s.follow(text, "election unclean");
        return s.follow(choices, "election unclean", { partition: "0 --yes", id: 12 });
      },
    ],
    ["deleting the topic", (s: Started) => s.say("topic delete t --yes")],
  ])(
    "names the broker that an offline partition needs, and continues after %s",
    async (how, remedy) => {
      const s = await startWith(1, [11, 12]);
      s.cluster.setIsr("t", 0, [11]);
      await s.stop(11);
      await s.client.operations.start({ goal: "decommission", broker_ids: [11] });
      const text = await s.say("reassignment list");
      expect(text).toContain(
        "t/0: The partition has no leader. Broker 11 is fenced. Start it again.",
      );
      await remedy(s, text);
      if (how === "deleting the topic") await s.cluster.createTopic("t", 1, [12]);
      expect(await s.catchUp()).toBe("completed");
    },
  );

  test("names the reassignment of another client and its dead broker, and continues after the printed cancellation", async () => {
    const s = await startWith(1, [11]);
    await s.stop(12);
    await s.client.reassignments.start("t", 0, [12]);
    await s.client.operations.start({ goal: "decommission", broker_ids: [11] });
    const text = await s.say("reassignment list");
    expect(text).toContain(
      "Blocked t/0: Another client is reassigning the partition to 12. Broker 12 is fenced.",
    );
    await s.follow(text, "reassignment cancel");
    await s.restart(12);
    expect(await s.catchUp()).toBe("completed");
  });

  test("removes a replica only after the failed disk of a remaining one is repaired, and its maintenance has ended", async () => {
    const s = await startWith(1, [11, 12, 14]);
    await s.failDisk();
    await s.say("broker maintenance enable 14 --holder roll");
    await s.assign([11, 14]);
    expect(await s.say("reassignment list")).toContain(
      `must be in sync before another one is removed. The replica on broker 14 is in ${FAILED}`,
    );
    await s.restart(14);
    expect(await s.catchUp()).toBe("running");
    const text = await s.say("reassignment list");
    expect(text).toContain("while a remaining one may stop. Broker 14 is in maintenance");
    await s.follow(text, "broker maintenance");
    expect([await s.catchUp(), await s.replicas()]).toEqual(["completed", [[11, 14]]]);
  });

  test("that rebalances names the replica that keeps a partition below min ISR", async () => {
    const s = await startWith(2, [11, 14], ...Array(4).fill([11, 12]));
    await s.failDisk();
    await s.client.operations.start({ goal: "rebalance" });
    expect(await s.say("reassignment list")).toContain(
      `Blocked t/0: The rebalance waits, because the partition is below min.insync.replicas. The replica on broker 14 is in ${FAILED}`,
    );
    await s.restart(14);
    expect(await s.catchUp()).toBe("completed");
  });

  test.each(["lowering the config", "accepting the risk"])(
    "holds back a move whose risk is new, and continues after %s",
    async (how) => {
      const s = await startWith(1, [11]);
      await s.stop(14);
      await s.assign([14]);
      await s.say("config set min.insync.replicas=2 --topic t");
      await s.restart(14);
      const text = await s.say("reassignment list");
      expect(text).toMatch(/Blocked t\/0: .* lower that config .* again with `--accept outage`/);
      if (how === "lowering the config") await s.say("config set min.insync.replicas=1 --topic t");
      else {
        await s.say("reassignment cancel");
        const assignments = [{ topic_name: "t", partition_id: 0, replicas: [14] }];
        await s.client.operations.start({ goal: "assignments", assignments, accept: ["outage"] });
      }
      expect([await s.catchUp(), await s.replicas()]).toEqual(["completed", [[14]]]);
    },
  );

  test("refuses a second one with the remedy that fits its state", async () => {
    const s = await startWith(1, [11]);
    const refusal = () => s.client.operations.start({ goal: "rebalance" }).then(() => "", String);
    await s.client.operations.start({ goal: "decommission", broker_ids: [11] });
    expect(await refusal()).toContain(
      "Another operation is running: the decommission of broker 11. Wait for it to finish with `quorate reassignment list --wait`, or cancel it with `quorate reassignment cancel`.",
    );
    await s.say("reassignment pause");
    await s.follow(await refusal(), "reassignment resume");
    await s.stop(11);
    await s.follow(await s.say("broker recommission 11"), "reassignment cancel");
    const text = await refusal();
    expect(text).toContain("Another operation is cancelling: the decommission of broker 11.");
    expect(text).not.toContain("reassignment cancel");
    expect(await s.say("reassignment resume")).toContain(
      "it is being cancelled. Wait for it to finish",
    );
    await s.restart(11);
    expect(await s.follow(text, "reassignment list")).toContain("is cancelled");
    expect(await refusal()).toBe("");
  });

  test("with a healthy copy is slow after ten minutes, and not stalled", async () => {
    const s = await startWith(1, [11, 12]);
    await s.client.operations.start({ goal: "decommission", broker_ids: [12] });
    s.cluster.gateway.cluster.run(610_000);
    const text = await s.say("reassignment list");
    expect(text).toContain("State running, slow ");
    expect(text).toMatch(
      /Slow t\/0: Broker 1\d has been copying .* exceeds 2 times what producers/,
    );
    const { value: metrics } = await s.client.gateway.metrics();
    expect(metrics).toContain('quorate_operation_stalled{controller_id="1"} 0\n');
    expect(metrics).toContain('quorate_operation_slow_moves{controller_id="1"} 1\n');
    await s.follow(text.replace("rate`", "rate 1GiB`"), "reassignment rate");
    expect((await s.operation()).rate_bytes_per_second).toBe(2 ** 30);
  });
});

describe("a plan", () => {
  const SHORTAGE =
    "Cannot move t/0. Too few brokers: a partition with replication factor 4 would have only 3 to choose from.";

  test("says why its moves to a broker in maintenance wait", async () => {
    const [reason, cause, remedy] = OBSTACLES[2]!;
    const s = await startWith(1, [11, 12, 13, 15]);
    await cause(s);
    const text = await s.say("broker decommission 15");
    expect(text).toContain(
      `The moves to broker 14 wait until a replica can be created there, unless --to names only other brokers. ${reason}`,
    );
    await remedy(s, text);
    await s.catchUp();
    expect(await s.say("broker decommission 15")).not.toContain("broker 14");
  });

  test.each([
    ...OBSTACLES.slice(0, 2),
    [
      "All log directories of broker 14 are cordoned. Remove one from its config cordoned.log.dirs.",
      (s: Started) => s.beat(14, { cordoned_log_dirs: [FIRST_DISK, SECOND_DISK] }),
      (s: Started) => s.beat(14, { cordoned_log_dirs: [FIRST_DISK] }),
    ] as const,
    [
      "Broker 14 is decommissioned. To use it again, run `quorate broker recommission 14`.",
      (s: Started) => s.client.operations.start({ goal: "decommission", broker_ids: [14] }),
      (s: Started, text: string) => s.follow(text, "broker recommission"),
    ] as const,
  ])("says why it cannot use a broker: %s", async (reason, cause, remedy) => {
    const s = await startWith(1, [11, 12, 13, 15]);
    await cause(s);
    expect(await s.say("rebalance")).toContain(`No replica moves to or from broker 14. ${reason}`);
    const text = await s.say("broker decommission 15");
    expect(text).toContain(`${SHORTAGE} ${reason} Add brokers, or lower`);
    await remedy(s, text);
    await s.catchUp();
    expect(await s.say("broker decommission 15")).toContain("Partitions to change 1 ");
  });

  test("with too few brokers succeeds after the printed reduction of the factor", async () => {
    const s = await startWith(1, [11, 12, 13, 15]);
    const goal = { goal: "decommission", broker_ids: [14, 15] } as const;
    await expect(s.client.operations.start(goal)).rejects.toThrow(SHORTAGE);
    await s.follow(await s.say("broker decommission 14 15"), "topic alter");
    await s.catchUp();
    await s.client.operations.start(goal);
    expect([await s.catchUp(), (await s.replicas())[0]?.toSorted()]).toEqual([
      "completed",
      [11, 12, 13],
    ]);
  });

  test("whose destination is unregistered during the operation names the partition, and succeeds with a new broker after a new start", async () => {
    const s = await startWith(1, [11, 12, 13, 15]);
    const goal = { goal: "decommission", broker_ids: [15] } as const;
    await s.client.operations.start(goal);
    await s.cluster.runSeconds(0);
    await s.client.reassignments.cancel("t", 0);
    await s.stop(14);
    await s.client.brokers.unregister(14);
    await s.follow(await s.say("reassignment list"), "reassignment resume");
    const text = await s.say("reassignment list");
    expect(text).toContain("Blocked t/0: Too few brokers");
    await s.follow(text, "reassignment cancel");
    await s.cluster.register(16);
    await s.client.operations.start(goal);
    expect(await s.catchUp()).toBe("completed");
  });

  test("for a lower factor names the replicas that are not in sync, and the config that forbids it", async () => {
    const s = await startWith(3, [11, 12, 14]);
    const line = "topic alter t --replication-factor 2";
    expect(await s.say(line)).toContain("min.insync.replicas of 3. Lower that config first.");
    await s.say("config set min.insync.replicas=2 --topic t");
    await s.failDisk();
    await s.stop(12);
    expect(await s.say(line)).toContain(
      `Blocked t/0: The 2 remaining replicas must be in sync. Broker 12 is fenced. Start it again. The replica on broker 14 is in ${FAILED}`,
    );
    await s.restart(12);
    await s.catchUp([14]);
    expect(await s.say(line)).toContain("Partitions to change 1 ");
  });
});

describe("the stop check", () => {
  test.each([
    ...OBSTACLES.map(
      ([reason, ...rest]) =>
        [reason.replace("Broker 14 has", "The replica on broker 14 is in"), ...rest] as const,
    ),
    [
      "Broker 14 is catching up.",
      (s: Started) => s.cluster.setIsr("t", 0, [11]),
      () => null,
    ] as const,
  ])("names only the broker that it waits for: %s", async (reason, cause, remedy) => {
    const s = await startWith(1, [11, 14]);
    await s.stop(15);
    await cause(s);
    const text = await s.say("broker ok-to-stop 11");
    expect(text).toContain(
      `2 Broker 11 must not stop: 1 partition would go offline, and 0 below min ISR. ${reason} TOPIC`,
    );
    await expect(s.client.brokers.enableMaintenance(11, { holder: "h" })).rejects.toThrow(reason);
    await remedy(s, text);
    await s.catchUp();
    expect((await s.client.brokers.checkStop({ brokers: [11] })).value).toMatchObject({
      is_ok: true,
      reasons: [],
    });
  });

  test("passes after the printed command has added a replica", async () => {
    const s = await startWith(1, [11]);
    const text = await s.say("broker ok-to-stop 11");
    expect(text).toMatch(/^3 /);
    await s.follow(text, "topic alter", { n: 2 });
    await s.catchUp();
    expect(await s.say("broker ok-to-stop 11")).toBe("0 Broker 11 can stop.");
  });

  test("stops its note about the unknown default of min ISR after the printed command", async () => {
    const cluster = await RestartCluster.start(withElr(false));
    await cluster.command("broker ok-to-stop 11");
    const [, line = ""] = /`quorate (.*)`/.exec(cluster.notes.join()) ?? [];
    await cluster.command(line.replace("<n>", "2"));
    await cluster.command("broker ok-to-stop 11");
    expect([line, cluster.notes]).toEqual([
      "config set min.insync.replicas=<n> --broker-defaults",
      [],
    ]);
  });
});

describe("a maintenance", () => {
  const DISABLE = "broker maintenance disable 14 --wait --timeout 0";

  test("names the broker that does not know the new leaders", async () => {
    const s = await startWith(1, [14, 11]);
    const enable = "broker maintenance enable 14 --holder h --wait --timeout 0";
    const epoch = s.cluster.running.get(13)!;
    s.cluster.running.delete(13);
    await s.say(enable);
    expect(await s.say(enable)).toBe(
      "2 Broker 14 is reserved, but not all brokers know the new leaders yet. Furthest behind: broker 13.",
    );
    s.cluster.running.set(13, epoch);
    await s.cluster.runSeconds(0);
    expect(await s.cluster.stateOf(14)).toBe("drained");
  });

  test("names a failed disk, a stopped broker and a lagging topic in turn, and then ends", async () => {
    const s = await startWith(1, [11, 14]);
    const force = "To end the maintenance anyway, add --force.";
    await s.say("broker maintenance enable 14");
    await s.failDisk();
    expect(await s.say(DISABLE)).toBe(
      `2 Broker 14 is not in sync in t. Broker 14 has ${FAILED} ${force}`,
    );
    await s.stop(14);
    expect(await s.say(DISABLE)).toBe(`2 Broker 14 is fenced. Start it again. ${force}`);
    await s.cluster.register(14, [FIRST_DISK]);
    expect(await s.say(DISABLE)).toContain("a log directory that the broker no longer has");
    await s.restart(14);
    expect(await s.say(DISABLE)).toBe("2 Broker 14 is not in sync in t.");
    await s.catchUp();
    expect(await s.cluster.stateOf(14)).toBeUndefined();
  });

  test("of another holder ends with the printed command", async () => {
    const s = await startWith(1, [11, 14]);
    await s.say("broker maintenance enable 14 --holder a");
    const enable = "broker maintenance enable 14 --holder b";
    await s.follow(await s.say(enable), "broker maintenance disable");
    await s.catchUp();
    expect(await s.say(enable)).toMatch(/^0 Reserved broker 14 for b/);
  });
});

test("the list of brokers names a failed directory", async () => {
  const s = await startWith(1, [11, 14]);
  await s.failDisk();
  const text = await s.say("broker list");
  expect(text).toContain("14 active, with a failed disk");
  expect(text).toContain(`Broker 14 has ${FAILED}`);
});
