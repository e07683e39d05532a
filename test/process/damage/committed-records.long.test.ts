/**
 * Two voters return from older copies of their disks, and elect a leader before the third one
 * starts.
 */

import { cpSync, renameSync, rmSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { runQuorate } from "../../support/recovery.ts";

const PATIENTLY = { timeout: 120_000, interval: 250 };

test("a voter copies committed records into quarantine before it follows a leader without them, and a recovery returns them", async () => {
  const quorum = await startControllers({ folder: testFolder(), ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const [newest, ...older] = quorum.controllers;
  const client = new QuorateClient({ url: newest.baseUrl });
  const quotas = [{ name: "producer_byte_rate", value: 1024 }] as const;
  const setQuota = (user: string, { baseUrl: url } = newest) =>
    vi.waitFor(
      () => new QuorateClient({ url }).quotas.alter({ entity: { user }, quotas }),
      PATIENTLY,
    );
  const users = async () =>
    (await client.quotas.list().all()).map(({ entity }) => entity.user).sort();
  const lags = async () => (await client.quorum.get()).value.voters.map(({ lag }) => lag);
  const startOlder = () => Promise.all(older.map((one) => one.start()));

  await setQuota("before");
  await Promise.all(older.map((one) => one.stop()));
  for (const { directory } of older) cpSync(directory, `${directory}.copy`, { recursive: true });
  await startOlder();
  await setQuota("lost");
  // Both histories can use the same epoch. Raft then tells them apart only if this one is longer.
  for (let value = 1; value <= 100; value++)
    await client.quotas.alter({ entity: { user: "lost" }, quotas: [{ ...quotas[0], value }] });
  await expect.poll(lags, PATIENTLY).toEqual([0, 0, 0]);
  const lostEpoch = (await client.quorum.get()).value.leader_epoch;
  await Promise.all(quorum.controllers.map((one) => one.stop()));
  for (const { directory } of older) {
    rmSync(directory, { recursive: true });
    renameSync(`${directory}.copy`, directory);
  }
  await startOlder();
  // The third voter must find a leader of a later epoch than its own.
  const { quorum: ofOlder } = new QuorateClient({ url: older[0]!.baseUrl });
  const nextEpoch = async (): Promise<number> => {
    const { leader_id: id, leader_epoch: epoch } = (await ofOlder.get()).value;
    await ofOlder.transferLeadership(id === 2 ? 3 : 2);
    return epoch;
  };
  await expect.poll(nextEpoch, PATIENTLY).toBeGreaterThan(lostEpoch + 1);
  await setQuota("later", older[0]);

  await newest.start();
  const folder = String((await newest.waitFor("log-quarantined")).folder);
  const { detail } = await newest.waitFor("committed-records-lost");
  expect(detail).toMatch(
    /lacks the committed offsets \d+ to \d+; they are kept in .*quarantine.committed-1\.1$/,
  );
  await expect.poll(lags, PATIENTLY).toEqual([0, 0, 0]);
  expect(await users()).toEqual(["before", "later"]);
  expect(await runQuorate("status", "--url", newest.baseUrl)).toEqual({
    status: 3,
    output: expect.stringContaining(folder),
  });

  await Promise.all(quorum.controllers.map((one) => one.stop()));
  const recover = ["recover", folder, "--use", folder, "--config", newest.file, "--execute"];
  expect(await runQuorate(...recover, "--accept", "unverified,committed-loss")).toEqual({
    status: 0,
    output: expect.stringContaining("Wrote controller 1"),
  });
  await newest.start();
  await expect.poll(users, PATIENTLY).toEqual(["before", "lost"]);
}, 600_000);
