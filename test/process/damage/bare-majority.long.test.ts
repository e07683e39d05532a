/** Controller processes that repair themselves although the election needs their votes. */

import { cpSync, globSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { flip } from "./local-quorum.ts";

async function startQuorum() {
  const { controllers, close } = await startControllers({ folder: testFolder(), ids: [1, 2, 3] });
  onTestFinished(close);
  const client = new QuorateClient({ url: controllers[0].baseUrl });
  const put = (user: string) =>
    client.quotas.alter({ entity: { user }, quotas: [{ name: "producer_byte_rate", value: 1 }] });
  const users = async () => JSON.stringify(await client.quotas.list().all());
  await client.quorum.transferLeadership(1);
  return { client, put, users, second: controllers[1]!, third: controllers[2]! };
}

test("a voter with a flip in its write-ahead log rejoins while another voter is down", async () => {
  const { put, users, second, third } = await startQuorum();
  await third.stop("SIGKILL");
  for (const user of ["flipped", "second", "third", "acknowledged"]) await put(user);
  await second.stop("SIGKILL");
  const logs = globSync(join(second.directory, "**/*.sqlite-wal"));
  flip(logs.find((path) => !path.endsWith("metadata.sqlite-wal"))!, "flipped");
  await second.start();
  await second.waitFor("fault-cleared", { fault: "storage-lost" });
  await put("after");
  expect(await users()).toContain("acknowledged");
});

test("two followers that return from older copies rejoin the leader", async () => {
  const { client, put, users, second, third } = await startQuorum();
  const followers = [second, third];
  for (const follower of followers) {
    await follower.stop();
    cpSync(follower.directory, `${follower.directory}-copy`, { recursive: true });
    await follower.start();
  }
  await put("acknowledged");
  // A transfer ends only when the successor has acknowledged the whole log.
  for (const id of [1, 2, 1, 3, 1]) await client.quorum.transferLeadership(id);
  for (const follower of followers) {
    await follower.stop("SIGKILL");
    rmSync(follower.directory, { recursive: true });
    cpSync(`${follower.directory}-copy`, follower.directory, { recursive: true });
  }
  await Promise.all(followers.map((follower) => follower.start()));
  for (const follower of followers)
    await follower.waitFor("fault-cleared", { fault: "storage-copied" });
  await put("after");
  expect(await users()).toContain("acknowledged");
});
