/** `npm start` with ports in use, further properties, and a cluster that it cannot open. */

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { shellIn } from "../../docs/guide-shell.ts";
import { recoverySteps } from "../../docs/recovery-steps.ts";
import { Namespace } from "../../harness/network/namespace.ts";
import { MAIN, quorate, testFolder } from "../../support/command.ts";
import { OFFLINE, project, startDev } from "../../support/dev-project.ts";
import { freeTriple } from "../../support/free-triple.ts";

async function occupy(port: number): Promise<void> {
  const server = createServer().listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
}

test("a Kafka port in use creates no cluster, and stops the start of an existing one", async () => {
  const cwd = project(3);
  const port = await freeTriple();
  await occupy(port + 2);
  await expect(startDev([`--kafka-port=${port}`], cwd)).rejects.toThrow(
    `Port ${port + 2} is in use. Choose other ports with --kafka-port`,
  );
  const dev = await startDev([], cwd);
  expect(dev.output()).toContain("Created a new cluster.");
  await dev.stop();
  await occupy(dev.kafkaPort);
  await expect(startDev([], cwd)).rejects.toThrow(
    `Port ${dev.kafkaPort} is in use. Stop the process that uses it`,
  );
});

test("with a revoked token the deployment keeps running, and the printed remedy works", async () => {
  const { cwd, client, url: firstUrl, stop } = await startDev(["--property=num.partitions=4"]);
  const { value: own } = await client.accessTokens.create({ principal: "User:admin" });
  const { accessTokens } = new QuorateClient({ url: firstUrl, token: own.access_token });
  await accessTokens.revoke((await client.caller()).value.token_id!);
  await stop();

  const refused = await startDev([], cwd);
  expect(refused.output()).toContain("of its administrator to .wrangler/state/admin.token");
  expect((await fetch(`${refused.url}/livez`)).status).toBe(200);
  await refused.stop();

  writeFileSync(join(cwd, ".wrangler/state/admin.token"), own.access_token);
  const { url, output } = await startDev(["--property=default.replication.factor=2"], cwd);
  expect(output()).toContain("Opened the existing cluster.");
  const { stdout } = quorate(["cluster", "describe", "default", `--url=${url}`], { cwd });
  expect(JSON.parse(stdout).properties).toEqual({
    "num.partitions": "4",
    "default.replication.factor": "2",
  });
});

test("a start after a purge creates a new cluster, and prints the warnings about its release", async () => {
  const { cwd, url, stop } = await startDev();
  const purge = ["cluster", "delete", "default", "--purge", "--yes", `--url=${url}`];
  expect(quorate(purge, { cwd })).toMatchObject({ status: 0 });
  await stop();
  expect((await startDev(["--release=4.1"], cwd)).output()).toContain(
    "Created a new cluster.\nWith eligible leader replicas, the cluster-wide min.insync.replicas=2",
  );
  expect(quorate(["topic", "list"], { cwd })).toMatchObject({ status: 0 });
});

test("a renamed Worker keeps the token and the edited broker properties of its earlier cluster", async () => {
  const { cwd, stop, token } = await startDev([], project(1));
  const firstToken = token();
  await stop();
  const properties = join(cwd, ".wrangler/state/server.properties");
  writeFileSync(properties, "edited");
  const config = join(cwd, "wrangler.toml");
  const original = readFileSync(config, "utf8");
  writeFileSync(config, original.replace('name = "quorate"', 'name = "renamed"'));
  await expect(startDev([], cwd)).rejects.toThrow(
    '"renamed" has no cluster in .wrangler/state, and the token in that folder may belong to the Worker "quorate".',
  );
  writeFileSync(config, original);
  expect((await startDev([], cwd)).output()).toContain("Opened the existing cluster.");
  expect([token(), readFileSync(properties, "utf8")]).toEqual([firstToken, "edited"]);
});

test("brokers that fall silent together are fenced without a hold", async () => {
  const { client } = await startDev([], project(1));
  for (const broker_id of [11, 12]) {
    const listeners = [{ name: "HTTP", host: "127.0.0.1", port: broker_id }];
    const { broker_epoch } = (await client.brokers.register({ broker_id, listeners })).value;
    const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
    expect((await client.brokers.heartbeat(broker_id, heartbeat)).value.is_fenced).toBe(false);
  }
  const fencedCount = async () => (await client.cluster.counts()).value.fenced_brokers;
  await expect.poll(fencedCount, { timeout: 60_000, interval: 500 }).toBe(2);
});

test("the steps of the guide recover a backup after the loss of the data folder", async () => {
  const lost = await startDev([], project(1));
  const { cwd } = lost;
  const shell = await shellIn(cwd);
  await shell.run("quorate policy set kept --all-topics --partitions 3..");
  await shell.run("quorate acl allow User:bob --read-only");
  await shell.run("quorate backup metadata.backup");
  await lost.stop();
  const logDirs = (suffix = "") =>
    /^log\.dirs=.*/m.exec(
      readFileSync(join(cwd, `.wrangler/state/server.properties${suffix}`), "utf8"),
    )?.[0];
  const original = logDirs();
  rmSync(join(cwd, ".wrangler/state"), { recursive: true });

  const empty = await startDev([`--kafka-port=${lost.kafkaPort}`], cwd);
  // The other commands of step 2 are for Cloudflare.
  await shell.check(recoverySteps("npmStart", [2]).at(-1)!);
  const options = { replacements: { 8787: empty.httpPort }, outputs: { 5: "This was a dry run." } };
  for (const step of recoverySteps("npmStart", [3, 4, 5, 6, 7], options)) await shell.check(step);
  await empty.stop();
  const interim = logDirs();
  const { client } = await startDev([], cwd);
  expect(await client.policies.list().all()).toMatchObject([{ policy_name: "kept" }]);
  expect([logDirs(), logDirs(".1")]).toEqual([original, interim]);
});

test.each([4, 300])("a start on a disk of %i KiB says that it is full", async (sizeKib) => {
  const data = testFolder();
  const disk = await Namespace.create(`mount -t tmpfs -o size=${sizeKib}k,mode=700 small ${data}`);
  onTestFinished(() => disk.close());
  const [file, ...args] = disk.command([
    "env",
    "-C",
    project(3),
    process.execPath,
    MAIN,
    "dev",
    `--data=${data}`,
  ]);
  const env = { ...process.env, ...OFFLINE };
  const { status, stderr } = spawnSync(file, args, {
    env,
    encoding: "utf8",
    timeout: 120_000,
    maxBuffer: 1 << 26,
  });
  expect([status, stderr.trim().split("\n").at(-1)]).toEqual([
    1,
    `The disk of ${data} is full. Free some space, but delete no file in that folder, and start again.`,
  ]);
});
