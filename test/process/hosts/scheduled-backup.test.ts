/** The Worker under Miniflare, with an R2 bucket and its Cron Trigger. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { testFolder } from "../../support/command.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { BOOTSTRAP_TOKEN } from "../../unit/gateway/live-gateway.ts";
import { execute, kafkaDirectory } from "../transfer/kafka-files.ts";

async function deployWithBackups(controllers: Record<string, string>) {
  const { url, miniflare } = await deploy({
    vars: { BOOTSTRAP_TOKEN, BACKUP_COUNT: "2", ...controllers },
  });
  return {
    bucket: (await miniflare.getR2Bucket("BACKUPS")) as unknown as R2Bucket,
    clientOf: (token: string | null) => new QuorateClient({ url, token: token ?? undefined }),
    async trigger(hour: number): Promise<void> {
      const response = await fetch(
        `${url}/cdn-cgi/local/scheduled?time=${Date.UTC(2027, 0, 1, hour)}`,
      );
      expect(await response.text()).toBe("ok");
    },
  };
}

test("scheduled backups go to R2, the oldest are deleted, and the owner finds the newest, which restores a deployment with other controllers", async () => {
  const { bucket, clientOf, trigger } = await deployWithBackups({ CONTROLLER_COUNT: "3" });
  const keys = async () =>
    (await bucket.list()).objects.map(({ key }) => key.replace(/^default@\w{32}/, ""));
  await trigger(0);
  expect(await keys()).toEqual([]);
  const { token } = await execute(kafkaDirectory(1), { client: clientOf(BOOTSTRAP_TOKEN) });
  const admin = clientOf(token);
  await admin.caller();
  const { registry } = clientOf(BOOTSTRAP_TOKEN);
  expect((await registry.get("default")).value.newest_backup).toBeNull();
  await trigger(1);
  const folder = (await bucket.list()).objects[0]?.key.split("/")[0];
  await bucket.put(`${folder}/0-notes`, "kept");
  await admin.accessTokens.create({ principal: "User:alice" });
  await trigger(2);
  const { value } = await admin.accessTokens.create({ principal: "User:bob" });
  await trigger(3);
  expect(await keys()).toEqual([
    "/0-notes",
    "/20270101T020000Z.backup",
    "/20270101T030000Z.backup",
  ]);

  const { uploaded } = (await bucket.head(`${folder}/20270101T030000Z.backup`))!;
  expect((await admin.gateway.metrics()).value).toContain(
    `\nquorate_last_backup_timestamp_seconds ${uploaded.getTime() / 1000}\n`,
  );

  for (const other of [admin, clientOf(null)])
    await expect(other.registry.get("default")).rejects.toMatchObject({ status: 401 });
  // Deleting the cluster stops its controllers, so the path cannot come from a leader.
  await registry.delete("default");
  const { newest_backup: newest } = (await registry.get("default")).value;
  expect(newest).toBe(`${folder}/20270101T030000Z.backup`);

  const file = join(testFolder(), "backup");
  const object = (await bucket.get(newest!)) as R2ObjectBody;
  writeFileSync(file, Buffer.from(await object.arrayBuffer()));
  const restored = await deployWithBackups({ CONTROLLER_IDS: "0,2147483647" });
  const accept = ["unverified", "source-running", "fewer-voters"] as const;
  await execute(file, { client: restored.clientOf(BOOTSTRAP_TOKEN), accept });
  expect((await restored.clientOf(value.access_token).caller()).value.principal).toBe("User:bob");
  await expect(
    execute(kafkaDirectory(1), { client: restored.clientOf(BOOTSTRAP_TOKEN), accept }),
  ).rejects.toThrow("To restore under another name, add --cluster <new name>.");
  const { voters } = (await restored.clientOf(token).quorum.get()).value;
  expect(voters.map((voter) => voter.replica_id)).toEqual([0, 2147483647]);
});

test("a scheduled backup is skipped only if the newest one ends at the same offset and epoch", async () => {
  const { bucket, clientOf, trigger } = await deployWithBackups({ CONTROLLER_COUNT: "3" });
  await execute(kafkaDirectory(1), { client: clientOf(BOOTSTRAP_TOKEN) });
  let hour = 0;
  const newestKey = async () =>
    (await bucket.list()).objects.findLast(({ key }) => key.endsWith(".backup"))?.key ?? "";
  async function isSkipped(): Promise<boolean> {
    const before = await newestKey();
    await trigger(++hour);
    return (await newestKey()) === before;
  }
  await expect.poll(isSkipped).toBe(true);
  const { customMetadata } = (await bucket.head(await newestKey()))!;
  const [endOffset = 0, epoch = 0] = customMetadata!.logEnd!.split("-").map(Number);
  for (const logEnd of [`${endOffset - 1}-${epoch}`, `${endOffset}-${epoch - 1}`]) {
    await bucket.put(await newestKey(), "", { customMetadata: { ...customMetadata, logEnd } });
    expect(await isSkipped()).toBe(false);
  }
});

test("the retention never deletes the last backup from before the cluster went back", async () => {
  const { bucket, clientOf, trigger } = await deployWithBackups({ CONTROLLER_COUNT: "3" });
  const { token } = await execute(kafkaDirectory(1), { client: clientOf(BOOTSTRAP_TOKEN) });
  await trigger(1);
  const { key } = (await bucket.list()).objects[0]!;
  await bucket.put(key, "the lost changes", { customMetadata: { logEnd: `${2 ** 46}-1` } });
  for (const hour of [2, 3, 4]) {
    // A backup can also be ahead by its epoch alone.
    const customMetadata = { logEnd: `1-${2 ** 31}` };
    if (hour === 3) await bucket.put(key.replace("T01", "T02"), "", { customMetadata });
    await clientOf(token).accessTokens.create({ principal: "User:alice" });
    await trigger(hour);
  }
  const keys = (await bucket.list()).objects.map((object) => object.key);
  expect(keys.map((one) => one.split("/20270101T")[1])).toEqual([
    "010000Z.kept.backup",
    "020000Z.kept.backup",
    "030000Z.backup",
    "040000Z.backup",
  ]);
  expect(await (await bucket.get(keys[0]!))!.text()).toBe("the lost changes");
});

test("a parked cluster is backed up again once it has an authorizer, although its log is unchanged", async () => {
  const { url, owner, miniflare, create, untilParked } = await deploy();
  const bucket = (await miniflare.getR2Bucket("BACKUPS")) as unknown as R2Bucket;
  const backUp = async (hour: number) => {
    await untilParked("a", 1);
    await (await fetch(`${url}/cdn-cgi/local/scheduled?time=${Date.UTC(2027, 0, 1, hour)}`)).text();
    const object = await bucket.get((await owner.registry.get("a")).value.newest_backup!);
    return JSON.parse((await object!.text()).split("\n")[0]!).has_authorizer;
  };
  await create("a", { size: 1, properties: { "quorate.park.idle.ms": "1000" } });
  expect(await backUp(1)).toBe(false);
  await untilParked("a", 1);
  const properties = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" };
  await owner.registry.update("a", { properties });
  expect(await backUp(2)).toBe(true);
});

test("an invalid BACKUP_COUNT stops the backups instead of choosing how many to keep", async () => {
  const vars = { CONTROLLER_COUNT: "1", BACKUP_COUNT: "30d" };
  const { url, miniflare, create, lines } = await deploy({ vars });
  const bucket = (await miniflare.getR2Bucket("BACKUPS")) as unknown as R2Bucket;
  await create("a");
  await (await fetch(`${url}/cdn-cgi/local/scheduled`)).text();
  expect((await bucket.list()).objects.length).toBe(0);
  const failure = { event: "backup-failed", reason: "Invalid BACKUP_COUNT: expected 1 to 999." };
  await expect.poll(() => lines).toContainEqual(expect.objectContaining(failure));
});
