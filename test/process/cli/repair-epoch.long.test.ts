/** A quorum without room for elections can be repaired. */

import { expect, test } from "vitest";
import { DEFAULT_CONTROLLER_IDS } from "../../../host/storage/data/controller-ids.ts";
import { NodeSql } from "../../../host/storage/data/node-sql.ts";
import { findDatabase } from "../../../host/workerd/controller-databases.ts";
import { MAX_EPOCH } from "../../../src/raft/epoch-limits.ts";
import { NO_ELECTION, SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { quorate, runUntil, startArguments } from "../../support/command.ts";

function setEpoch(data: string, epoch: number): void {
  for (const id of DEFAULT_CONTROLLER_IDS) {
    const sql = new NodeSql(findDatabase(data, id)!);
    new SqlElectionStore(sql).save({ ...NO_ELECTION, leaderEpoch: epoch });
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
