/** A controller process that repairs itself although the election needs its vote. */

import { globSync } from "node:fs";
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
  return { put, users, second: controllers[1]!, third: controllers[2]! };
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
