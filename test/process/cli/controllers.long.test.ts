/** Three `quorate controller` processes. */

import { closeSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { databaseOf } from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { present } from "../../../src/base/assert.ts";
import { type HostedController, startControllers } from "../../harness/controllers.ts";
import { quorate, testFolder } from "../../support/command.ts";

const SOON = { interval: 500 };

function clientOf({ baseUrl }: HostedController): QuorateClient {
  return new QuorateClient({ url: baseUrl });
}

/** Waits until all voters have the same state. */
async function equalStates(controller: HostedController): Promise<void> {
  const states = async () =>
    (await clientOf(controller).quorum.verify({})).value.voters.map(({ state }) => state);
  await expect.poll(states, SOON).toEqual(["equal", "equal", "equal"]);
}

function databaseFile({ directory, id }: HostedController): string {
  return databaseOf(join(directory, "quorate"), id);
}

/** Only SQLite notices this damage, so the checks before a start let it pass. */
function overwriteMagicNumber(path: string): void {
  const sql = new NodeSql(path);
  sql.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  sql.close();
  const file = openSync(path, "r+");
  writeSync(file, "damage", 0);
  closeSync(file);
}

test("a static quorum hands over at SIGTERM, recovers a lost database, and quarantines a damaged one only beside a majority", async () => {
  const quorum = await startControllers({
    folder: testFolder(),
    ids: [0, 20, 3000],
    isStatic: true,
  });
  onTestFinished(quorum.close);
  const { controllers } = quorum;
  await equalStates(controllers[0]);
  expect(quorate(["controller", controllers[0].file])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`is in use by process ${controllers[0].pid}.`),
  });

  const { leader_id: leaderId } = (await clientOf(controllers[0]).quorum.get()).value;
  const former = present(
    controllers.find(({ id }) => id === leaderId),
    "the leader is a voter",
  );
  const [second, third] = controllers.filter((one) => one !== former) as [
    HostedController,
    HostedController,
  ];
  expect(await former.stop()).toBe(0);
  const roles = former.events("role-changed");
  expect(roles.findLast(({ role }) => role === "resigned")).toMatchObject({ cause: "transfer" });
  expect([second.id, third.id]).toContain(roles.at(-1)?.leaderId);

  for (const suffix of ["", "-wal", "-shm"]) rmSync(databaseFile(former) + suffix, { force: true });
  await former.start();
  await former.waitFor("fault-cleared", { fault: "storage-lost" });
  await equalStates(former);

  await Promise.all([former.stop("SIGKILL"), second.stop()]);
  overwriteMagicNumber(databaseFile(second));
  await second.start();
  expect(second.lines.join()).toContain(`controller ${second.id} cannot open its database`);
  expect(second.events("database-quarantined")).toEqual([]);
  await former.start();
  await second.waitFor("database-quarantined");
  await second.waitFor("fault-cleared", { fault: "storage-lost" });
  await equalStates(second);
});
