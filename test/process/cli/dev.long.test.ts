/** `npm start` with ports in use, further properties, and a cluster that it cannot open. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { quorate } from "../../support/command.ts";
import { project, startDev } from "../../support/dev-project.ts";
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
  const { cwd, client, stop } = await startDev(["--property=num.partitions=4"]);
  const { value: own } = await client.accessTokens.create({ principal: "User:admin" });
  await client.accessTokens.revoke((await client.caller()).value.token_id!);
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

test("a start after a purge creates a new cluster", async () => {
  const { cwd, url, stop } = await startDev();
  const purge = ["cluster", "delete", "default", "--purge", "--yes", `--url=${url}`];
  expect(quorate(purge, { cwd })).toMatchObject({ status: 0 });
  await stop();
  expect((await startDev([], cwd)).output()).toContain("Created a new cluster.");
  expect(quorate(["topic", "list"], { cwd })).toMatchObject({ status: 0 });
});
