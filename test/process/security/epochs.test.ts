/** No request uses up the epochs of a quorum, and a quorum without room for elections can be repaired. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../cli/data/node-sql.ts";
import { CONTROLLER_IDS, findDatabase } from "../../../cli/hosts/controller-databases.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC } from "../../../src/base/metadata-topic.ts";
import { MAX_EPOCH } from "../../../src/raft/epoch-limits.ts";
import { canLowerEpochs } from "../../../src/raft/storage/epoch-repair.ts";
import { quorate, runUntil, startArguments } from "../../support/command.ts";

function send(
  cluster: Cluster,
  api: "vote" | "beginQuorumEpoch" | "endQuorumEpoch",
  epoch: number,
) {
  const partition =
    api === "vote" ? { replicaId: 2, replicaEpoch: epoch } : { leaderId: 2, leaderEpoch: epoch };
  const { topics } = cluster.callAsPeer(1, api, {
    topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
  });
  return topics[0]?.partitions[0]?.errorCode;
}

test.each(["vote", "beginQuorumEpoch", "endQuorumEpoch"] as const)(
  "%s with an implausible epoch is refused",
  (api) => {
    const cluster = new Cluster({ seed: 7 });
    cluster.format();
    const { epoch } = cluster.status(cluster.leader());
    for (const huge of [epoch + 10_001, 2 ** 31 - 1])
      expect(send(cluster, api, huge)).toBe(ErrorCode.INVALID_REQUEST);
    cluster.run(10_000);
    expect(cluster.ids.map((id) => cluster.status(id).epoch)).toEqual([epoch, epoch, epoch]);
  },
);

test("a voter that has missed more than 10,000 epochs joins the quorum again", () => {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  cluster.leader();
  cluster.kill(3);
  for (const epoch of [9000, 18_000, 27_000])
    expect(send(cluster, "vote", epoch)).toBe(ErrorCode.NONE);
  cluster.run(60_000);
  cluster.start(3);
  cluster.run(20_000);
  const { epoch, logEndOffset } = cluster.status(cluster.leader());
  expect(epoch).toBeGreaterThan(27_000);
  expect(cluster.status(3)).toMatchObject({ role: "follower", epoch, logEndOffset });
});

test("epochs are not lowered if that would change their order", () => {
  expect([canLowerEpochs([1, MAX_EPOCH]), canLowerEpochs([2 ** 30, MAX_EPOCH])]).toEqual([
    true,
    false,
  ]);
});

function setEpoch(data: string, epoch: number): void {
  for (const id of CONTROLLER_IDS) {
    const sql = new NodeSql(findDatabase(data, id)!);
    sql.exec("UPDATE raft_election SET leader_epoch = ?, leader_id = -1, voted_id = -1", epoch);
    sql.close();
  }
}

test("quorate repair-epoch restores elections, and keeps the records of high epochs", async () => {
  const { args, data, url } = await startArguments();
  const repair = () => quorate(["repair-epoch", "--data", data]);
  const createToken = (principal: string) =>
    quorate(["token", "create", "--url", url, "--principal", principal]).status;
  const first = await runUntil(args, "Press Ctrl-C");
  expect(repair()).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("Stop the quorum first."),
  });
  await first.stop();
  setEpoch(data, MAX_EPOCH - 1000);
  const second = await runUntil(args, "Press Ctrl-C");
  await expect.poll(() => createToken("User:before")).toBe(0);
  await second.stop();
  setEpoch(data, 2 ** 31 - 1);
  expect(repair().stdout).toMatch(/^Lowered the epoch from 2147483647 to 1073741823\./);
  expect(repair().stdout).toBe("Epoch 1073741823 leaves room for elections. Nothing was changed.");
  await runUntil(args, "Press Ctrl-C");
  await expect.poll(() => createToken("User:after")).toBe(0);
  expect(quorate(["log", "--records", "--url", url]).stdout).toMatch(/User:before.*User:after/s);
});
