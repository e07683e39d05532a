/** What the plan and the commands say about ISRs that come from a backup. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { RESTORED_ISR_STEPS } from "../../../client/sentences/disks.ts";
import { ROOT, testFolder } from "../../support/command.ts";
import { printedSteps } from "../../support/recovery.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";
import { serveLogEnds } from "../../unit/client/sizes/size-server.ts";
import { BOOTSTRAP_TOKEN, LiveGateway, WITH_AUTHORIZER } from "../../unit/gateway/live-gateway.ts";
import { execute, kafkaDirectory, planOf } from "./kafka-files.ts";

const STEPS = RESTORED_ISR_STEPS.join(" ");
const NEW_DISK = "NewDirectoryAAAAAAAAAA";

async function backUp(metadataVersion = 25): Promise<string> {
  const file = join(testFolder(), "backup");
  await saveBackup((await RestartCluster.start({ metadataVersion })).client, file);
  return file;
}

/** The backup has all of the brokers 11 to 13 in sync, and their sessions have expired. */
async function restore(metadataVersion: number) {
  const properties = {
    ...WITH_AUTHORIZER,
    "super.users": "User:admin;User:ANONYMOUS",
    "quorate.http.authentication.required": "true",
  };
  const gateway = new LiveGateway(5, { properties, bootstrapToken: BOOTSTRAP_TOKEN });
  const { client } = liveClient(gateway, { token: BOOTSTRAP_TOKEN });
  const { token, lines } = await execute(await backUp(metadataVersion), { client });
  gateway.token = token;
  const cluster = new RestartCluster(gateway);
  await cluster.runSeconds(30);
  const say = async (line: string) =>
    [...(await cluster.command(line)), ...cluster.notes].join(" ").replace(/\s+/g, " ");
  return { cluster, say, plan: lines.join("\n") };
}

describe.each([25, 26])("at metadata.version %i", (level) => {
  test("the commands repeat the steps of the plan, and not the order of the expired sessions", async () => {
    const { cluster, say, plan } = await restore(level);
    expect(plan).toContain("the replicas on brokers 11, 12, 13 were not compared");
    for (const id of [11, 12]) await cluster.register(id);
    expect((await cluster.command("why orders 0")).join("\n")).toContain(
      RESTORED_ISR_STEPS.join("\n"),
    );
    const refusal = await say("election unclean --accept unproven-leader --yes");
    expect(refusal).toContain("the ISR dates from a restore, so broker 13 can be ahead or behind");
    expect(refusal).toContain(STEPS);
    expect(refusal).not.toMatch(/may have (more|newer)/);
    expect(refusal).toMatch(/orders\/0 11 unknown partition epoch \d+, 20\S+Z \(after a restore\)/);
    expect(refusal).toContain("may have left only because its restored session expired");
    expect(await cluster.leaders()).toEqual([-1, -1]);
    const [unregister, elect] = printedSteps(plan, 13);
    await say(unregister!);
    expect(await say(elect!)).toContain("orders 0 elected broker 12 without comparing the logs");
  });

  test("the longer log leads, whichever session has expired first", async () => {
    const { cluster, say, plan } = await restore(level);
    const clusterId = await cluster.client.cluster.id();
    await cluster.register(11, undefined, await serveLogEnds(clusterId, { orders: [100, 90] }));
    await cluster.register(12, undefined, await serveLogEnds(clusterId, { orders: [90, 100] }));
    for (const line of printedSteps(plan, 13)) await say(line);
    expect(await cluster.leaders()).toEqual([11, 12]);
  });

  test.each(["why orders 0", "election unclean --yes"])(
    "the advice of `%s` keeps the last copies if the only broker in sync has lost its disk",
    async (command) => {
      const { cluster, say } = await restore(level);
      const startEmptied = async () => {
        await cluster.register(13, [NEW_DISK]);
        await cluster.assignAll(13, "orders", NEW_DISK);
      };
      for (const id of [11, 12]) await cluster.register(id);
      await startEmptied();
      const advice = await say(command);
      const stopsEmptied = /Stop each broker[^.]*has lost a disk/.test(advice);
      const stoppedIds = stopsEmptied ? [11, 12, 13] : [11, 12];
      await cluster.stop(...stoppedIds);
      for (const id of stoppedIds) await say(`broker unregister ${id} --yes`);
      await cluster.runSeconds(2);
      expect(await cluster.leaders()).toEqual([-1, -1]);
      const [, elect] = printedSteps(advice, 13);
      await say(elect!);
      for (const id of [11, 12]) await cluster.register(id);
      await startEmptied();
      await say(elect!);
      expect(await cluster.leaders()).toEqual([12, 12]);
    },
  );

  test("the order counts again once a leader has added replicas, and for a new topic", async () => {
    const { cluster } = await restore(level);
    for (const id of [11, 12, 13]) await cluster.register(id);
    expect(cluster.setIsr("orders", 0, [13])).toBe(0);
    expect(cluster.setIsr("orders", 0, [13, 11, 12])).toBe(0);
    await cluster.createTopic("new", 2, [11, 12, 13]);
    await cluster.stop(11, 12, 13);
    for (const topic of ["orders", "new"]) {
      const { candidates } = (await cluster.client.partitions.get(topic, 0)).value;
      expect(candidates?.map((one) => one.is_restored)).toEqual([false, false, false]);
    }
  });
});

test("a plan that has read a majority of the voters has no steps", async () => {
  const { lines } = await planOf([kafkaDirectory(1), kafkaDirectory(2)]);
  expect(lines.join()).not.toContain("broker unregister");
});

test("an export has no steps for Quorate's controllers, and advises revoking the tokens", async () => {
  const output = join(testFolder(), "export");
  const { lines } = await execute(await backUp(), { output, execute: false });
  expect(lines.join()).not.toContain("broker unregister");
  expect(lines.join()).toContain(
    "can bring them back. To prevent that, run `quorate token revoke`",
  );
});

test("the page about recovery has the steps of the plan, and the broker protocol links to them", () => {
  const textOf = (page: string) => readFileSync(join(ROOT, "docs", page), "utf8");
  expect(textOf("operating/recovery.md")).toContain(RESTORED_ISR_STEPS.join("\n"));
  expect(textOf("reference/broker-protocol.md")).toContain(
    "recovery.md#brokers-that-were-not-compared",
  );
});
