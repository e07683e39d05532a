/** What keeps an operator's unclean election from losing messages unasked. */

import { expect, test } from "vitest";
import { setJson } from "../../../cli/command/output.ts";
import { elect } from "../../../cli/elections/elect.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { HEAD, startOffline } from "./offline-cluster.ts";
import { RestartCluster } from "./restart-cluster.ts";

const FORCED = "`quorate election unclean <topic> <partition> --leader <id> --accept data-loss`";

test.each([false, true])(
  "a partition waits for a survivor that left the ISR later, until its broker is unregistered (ELR: %s)",
  async (elr) => {
    const { cluster, start } = await startOffline({ t: [[11, 12, 13]] }, elr);
    await start(11, { t: [0] });
    await start(12, { t: [100] });
    for (const scope of ["", " t", " t 0", " t 0 --accept unproven-leader"])
      expect(await cluster.command(`election unclean${scope} --yes`)).toEqual([
        2,
        HEAD,
        "t      0          still offline: broker 13 may have newer messages, but cannot lead now",
      ]);
    expect(cluster.notes.at(-1)).toContain("run `quorate broker unregister <id>` first");
    await cluster.command("broker unregister 13 --yes");
    expect((await cluster.command("election unclean --yes"))[0]).toBe(0);
    expect(await cluster.leaders("t")).toEqual([12]);
  },
);

test("without offsets the command passes over an emptied replica only with the option that it prints", async () => {
  const { cluster, start } = await startOffline({ t: [[11, 12, 13]] });
  for (const id of [11, 12, 13]) await start(id);
  expect(await cluster.command("election unclean --yes")).toEqual([
    2,
    HEAD,
    "t      0          still offline: only the log end offsets can show whether broker 11 may have more than broker 13",
  ]);
  expect(cluster.notes.slice(-3)).toEqual([
    expect.stringContaining("Cannot read the log end offsets of brokers 11, 12, 13"),
    "--command-config sets the protocol and the credentials.",
    expect.stringContaining("add `--accept unproven-leader`"),
  ]);
  const [status, json] = await cluster
    .command("election unclean --yes --accept unproven-leader --json")
    .finally(() => setJson(false));
  expect([status, JSON.parse(String(json))]).toMatchObject([
    0,
    { topic_name: "t", partition_id: 0, error: null, leader_id: 13, evidence: "isr-order" },
  ]);
});

test("a leader that makes a survivor truncate needs its partition, the accepted loss, and an exemption", async () => {
  const { cluster, start } = await startOffline({ t: Array(2).fill([11, 12]) });
  await cluster.command("topic protect t");
  await start(11, { t: [0, 0] });
  await start(12, { t: [100, 100] });
  const elect = (line: string) => cluster.command(`election unclean ${line} --leader 11 --yes`);
  const refused = (index: number) =>
    `t      ${index}          still offline: broker 12 may have messages that broker 11 lacks`;
  expect(await elect("t --accept data-loss")).toEqual([2, HEAD, refused(0), refused(1)]);
  expect(cluster.notes.at(-1)).toContain(`To discard them, name each partition: ${FORCED}.`);
  expect(await elect("t 0")).toEqual([2, HEAD, refused(0)]);
  expect((await elect("t 0 --accept data-loss")).at(-1)).toBe(
    "t      0          still offline: Policy protect-t protects topic t: broker 12 may have messages that broker 11 lacks, and would discard them. To allow this for an hour, run `quorate topic unprotect t`.",
  );
  expect(await cluster.leaders("t")).toEqual([-1, -1]);
  await cluster.command("topic unprotect t");
  expect((await elect("t/0 --accept data-loss")).at(-1)).toBe(
    "t      0          elected broker 11 as requested",
  );
  expect(await cluster.leaders("t")).toEqual([11, -1]);
});

test("the command refuses a leader that is not active, and a loss without a leader", async () => {
  const { cluster } = await startOffline({ t: [[11, 12]] });
  for (const id of [12, 99])
    await expect(cluster.command(`election unclean --leader ${id} --yes`)).rejects.toThrow(
      `Broker ${id} is not active.`,
    );
  await expect(cluster.command("election unclean t 0 --accept data-loss")).rejects.toThrow(
    "--accept data-loss needs --leader.",
  );
});

test("over HTTP, a leader must be available, and may lack messages only with consent and an exemption", async () => {
  const { cluster, client, start } = await startOffline({ t: [[11, 12, 13]] });
  await cluster.command("topic protect t");
  for (const id of [11, 12, 14]) await start(id);
  const partition = { topic_name: "t", partition_id: 0 };
  const choose = async (leader_id: number, accept_data_loss = false, offsets: number[] = []) => {
    const log_end_offsets = offsets.map((end_offset, i) => ({ broker_id: 11 + i, end_offset }));
    const request = {
      partitions: [{ ...partition, log_end_offsets }],
      leader_id,
      accept_data_loss,
    };
    const { results } = await elect(client, { election_type: "UNCLEAN", ...request });
    return results.map(({ error, message }) => error && `${error}: ${message}`)[0];
  };
  expect(await choose(13, true)).toBe("ELIGIBLE_LEADERS_NOT_AVAILABLE: Broker 13 is not active.");
  expect(await choose(14, true)).toBe(
    "POLICY_VIOLATION: Broker 14 has no replica. Elect broker 12, which is active and has one.",
  );
  expect(await choose(11)).toBe(
    "POLICY_VIOLATION: This choice can lose messages: brokers 12, 13 may have messages that broker 11 lacks, and would discard them. To allow that, add --accept data-loss (accept_data_loss over HTTP).",
  );
  expect(await choose(12)).toContain("broker 13 may have messages that broker 12 lacks");
  for (const id of [11, 12]) expect(await choose(id, true)).toContain("quorate topic unprotect t");
  await start(13);
  expect(await choose(13, false, [1000, 100, 200])).toContain("broker 11 may have messages");
  expect(await cluster.leaders("t")).toEqual([-1]);
  expect(await choose(11, false, [1000, 100, 200])).toBeNull();
  expect((await client.partitions.get("t", 0)).value).toMatchObject({ leader_id: 11, isr: [11] });
  expect(await choose(12)).toMatch(/^ELECTION_NOT_NEEDED/);
  for (const incomplete of [
    { election_type: "PREFERRED", partitions: [partition], leader_id: 12 },
    { election_type: "UNCLEAN", leader_id: 12 },
    { election_type: "UNCLEAN", partitions: [partition], accept_data_loss: true },
    { election_type: "UNCLEAN", partitions: [{ ...partition, log_end_offsets: [] }] },
  ] as const)
    await expect(client.elections.elect(incomplete)).rejects.toMatchObject({ status: 400 });
});

test("a broker that has left the ISR later, but uncleanly, is not elected while a member of the ELR is down", async () => {
  const cluster = await RestartCluster.start({ metadataVersion: 26 });
  await cluster.client.topics.delete("orders");
  await cluster.createTopic("t", 2, [11, 12]);
  await cluster.stop(12, 11);
  await cluster.register(11);
  expect((await cluster.client.partitions.get("t", 0)).value.elr).toEqual([12]);
  expect(await cluster.command("election unclean --yes")).toEqual([
    2,
    HEAD,
    expect.stringContaining("broker 12 may have newer messages, but cannot lead now"),
  ]);
  const partitions = [{ topic_name: "t", partition_id: 0 }];
  const election = cluster.client.elections.elect({
    election_type: "UNCLEAN",
    leader_id: 11,
    partitions,
  });
  await expect(election).rejects.toMatchObject({
    status: 400,
    failures: [{ error: "POLICY_VIOLATION" }],
  });
});

test("broker unregister warns if it lets an emptied replica lead, and why names the loss", async () => {
  const { cluster, start } = await startOffline({ last: [[11, 12]], shared: [[11, 12, 13]] });
  await start(11);
  const warning =
    "Partitions in which an emptied replica can lead without it, which discards the messages on broker 12: last/0.";
  await expect(cluster.command("broker unregister 12")).rejects.toThrow(
    `Partitions that stay offline: shared/0. ${warning}`,
  );
  expect(await cluster.command("broker unregister 12 --yes")).toEqual([
    0,
    expect.stringContaining(warning),
  ]);
  await cluster.runSeconds(0);
  expect([await cluster.leaders("last"), await cluster.leaders("shared")]).toEqual([[11], [-1]]);
  expect((await cluster.command("why last 0")).slice(2, 4)).toEqual([
    "Broker 11 became the leader, because an election chose a replica in a new log directory, so the other replicas discard all records that it lacks.",
    "Broker 11 was chosen as a last resort: its replica was probably emptied. Records that only its old disk or other brokers had are lost.",
  ]);
});

test("a refused offset counts as unknown, and the command names the permission", async () => {
  const { cluster, start } = await startOffline({ t: [[11, 12]] });
  await start(11, { t: [0] }, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await start(12, { t: [100] });
  expect((await cluster.command("election unclean --yes"))[0]).toBe(2);
  expect(cluster.notes).toContain(
    "Broker 11 reports no log end offset of t/0 (the principal lacks DESCRIBE permission on the topic).",
  );
});

test("a fault names an emptied replica that keeps a partition offline, until the election", async () => {
  const { cluster, start } = await startOffline({ t: [[11, 12]] });
  await start(11, { t: [0] });
  await start(12, { t: [100] });
  await cluster.runSeconds(2);
  expect([await cluster.leaders("t"), cluster.faults()]).toEqual([
    [-1],
    ["replica-emptied: broker 11"],
  ]);
  await cluster.command("election unclean --yes");
  await cluster.runSeconds(2);
  expect([await cluster.leaders("t"), cluster.faults()]).toEqual([[12], []]);
});
