/** `quorate start` keeps its protections until someone names another value. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type StartOptions, start } from "../../../host/local/start.ts";
import { keptInFolder } from "../../../host/storage/data/start-properties.ts";
import { epochByClock } from "../../../src/controller/migration/restore/takeover.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { quorate, runUntil, startArguments, testFolder } from "../../support/command.ts";
import { PROTECTIONS, protectionsOf } from "../../support/kept-cluster.ts";
import { execute, planOf } from "../transfer/kafka-files.ts";

async function newFolder() {
  const { args, ...place } = await startArguments();
  const options = { ...place, controllerIds: [1], processes: false };
  /** Starts and stops the cluster, and returns the protections with which it ran. */
  const run = async (more: Partial<StartOptions> = {}) => {
    const { baseUrl, accessToken, close } = await start({ ...options, ...more }, () => undefined);
    return protectionsOf(baseUrl, accessToken ?? undefined).finally(close);
  };
  return { options, run, args: args.with(-1, "--controller-ids=1") };
}

test("a plain start keeps the protections, and doctor shows them", async () => {
  const { options, run, args } = await newFolder();
  await run({ properties: PROTECTIONS });
  const changed = [...args, "--property=default.replication.factor=3"];
  const running = await runUntil(changed, "Press Ctrl-C");
  const access = [`--url=${options.url}`, `--token-file=${join(options.data, "local-token")}`];
  const { stdout } = quorate(["doctor", ...access]);
  expect(stdout).toContain(
    "default.replication.factor=3, delete.topic.enable=false (kept), metadata.max.retention.ms=7776000000 (kept)",
  );
  expect(stdout).toContain("super.users=User:admin;User:ANONYMOUS (kept)");
  expect(stdout).toMatch(/^ok +access +the local token required, with authorizer$/m);
  const file = join(testFolder(), "backup");
  expect(quorate(["backup", file, ...access]).status).toBe(0);
  await running.stop();

  const copy = await newFolder();
  const { data, kafkaPort, controllerIds } = copy.options;
  await execute(file, { data, kafkaPort, controllerIds });
  const restored = { ...PROTECTIONS, "default.replication.factor": "3" };
  const { "authorizer.class.name": _, "super.users": __, ...withoutAuthorizer } = restored;
  expect(await copy.run()).toEqual([restored]);
  await copy.run({ properties: { "authorizer.class.name": "" } });
  expect(await copy.run()).toEqual([withoutAuthorizer]);
});

test("a start that names the authorizer without allow.everyone.if.no.acl.found closes the cluster", async () => {
  const { run } = await newFolder();
  const open = { ...PROTECTIONS, "allow.everyone.if.no.acl.found": "true" };
  await run({ properties: open });
  expect(await run()).toEqual([open]);
  expect(await run({ properties: PROTECTIONS })).toEqual([PROTECTIONS]);
});

test.each([
  ["one process", false],
  ["--processes", true],
])(
  "with %s, a lost folder and a lost copy of the protections open nothing",
  async (_, processes) => {
    const { options, run, args } = await newFolder();
    const layout = { processes, program: String(args[0]), clusterId: "lost" };
    const startEpoch = epochByClock(Date.now());
    await run({ ...layout, properties: PROTECTIONS });
    rmSync(join(options.data, "protection"));
    const quorum = await start({ ...options, ...layout }, () => undefined);
    onTestFinished(quorum.close);
    const access = { url: quorum.baseUrl, token: quorum.accessToken ?? undefined };
    expect((await fetch(`${access.url}/kafka/v3/clusters`)).status).toBe(401);
    expect(await protectionsOf(access.url, access.token)).toEqual([PROTECTIONS]);
    // The brokers of an earlier cluster with this ID are recognized by their lower epochs.
    const { leader_epoch } = (await new QuorateClient(access).quorum.get()).value;
    expect(leader_epoch).toBeGreaterThan(startEpoch);
  },
);

test("a folder that has lost its copy of the protections still requires tokens", async () => {
  const { options } = await newFolder();
  const properties = { "quorate.http.authentication.required": "true" };
  await (await start({ ...options, properties }, () => undefined)).close();
  rmSync(join(options.data, "protection"));
  const { lines } = await planOf([options.data], {});
  expect(lines.join("\n")).toContain(
    "Risk unprotected: The source may have required access tokens",
  );
  const { baseUrl, close } = await start(options, () => undefined);
  onTestFinished(close);
  expect((await fetch(`${baseUrl}/kafka/v3/clusters`)).status).toBe(401);
});

test("a value that the controllers reject is not kept", async () => {
  const { run } = await newFolder();
  const properties = { "delete.topic.enable": "false" };
  await run({ properties });
  const rejected = { "quorate.http.authentication.required": "true" };
  await expect(run({ properties: rejected })).rejects.toThrow("has no access token");
  expect(await run()).toEqual([properties]);
});

test("a start that is killed loses no value with which the controllers have run", async () => {
  const { options, run, args } = await newFolder();
  await run({ properties: { "delete.topic.enable": "false" } });
  // This is what a crash in the middle of the write leaves behind.
  writeFileSync(join(options.data, "protection.new"), "delete.topic.enable=tr");
  const property = "--property=default.replication.factor=3";
  const child = spawn(process.execPath, [...args, property], { stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  const exited = once(child, "exit");
  const responds = () => fetch(`${options.url}/livez`).catch(() => null);
  await waitUntil("the first response", 60_000, responds, 5);
  child.kill("SIGKILL");
  await exited;
  expect(keptInFolder(options.data)).toEqual({
    "delete.topic.enable": "false",
    "default.replication.factor": "3",
  });
});

test("a folder that has stored min.insync.replicas opens, and keeps only its other values", async () => {
  const { options, run } = await newFolder();
  const properties = { "delete.topic.enable": "false" };
  await run({ properties });
  appendFileSync(join(options.data, "protection"), "min.insync.replicas=3\n");
  expect(keptInFolder(options.data)).toEqual(properties);
  expect(await run()).toEqual([properties]);
});
