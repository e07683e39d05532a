/**
 * The commands of docs/operating/backup.md and recovery.md on the imitated platform, with a stock
 * broker. The imitation has no R2, so scheduled-backup.test.ts covers finding a backup there.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { expect, type TestContext, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { GuideShell, stepsOf } from "../docs/guide-shell.ts";
import { startPrintedBroker } from "../docs/printed-broker.ts";
import { procedureOf } from "../docs/procedures/procedure.ts";
import { recoverySteps } from "../docs/recovery-steps.ts";
import { MAIN, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { platformOf } from "./hosted-cluster.ts";

const PATIENT = { timeout: 180_000, interval: 1000 };
const EXECUTED = { 6: "Formatted all controllers" };
const TOPIC = { partitions: 1, replicationFactor: 1 };

/** A deployment with the clusters `default` and `second`, and the operator's shell. */
async function deployTwoClusters(context: TestContext) {
  const platform = await platformOf(context);
  const { url, bootstrapToken } = platform;
  const cwd = testFolder();
  const env = { NODE_NO_WARNINGS: "1", QUORATE_URL: url, BOOTSTRAP_TOKEN: bootstrapToken };
  const shell = new GuideShell(context.onTestFinished, env);
  // The platform loses controllers by their IDs, so no other cluster may use those of `default`.
  await shell.run(`cd ${cwd}; BROKERS=localhost
    quorate() { ${process.execPath} ${MAIN} "$@"; }
    ssh() (eval "$2"); systemctl() { :; }; npx() { cp in-r2 "\${!#}"; }
    export QUORATE_TOKEN=$(quorate cluster create --controller-ids 3000,3001,3002 \
      --kafka-port ${await freeTriple()} --bridge-token-file bridge.token \
      --property delete.topic.enable=false)`);
  const clientOf = (cluster: string, token?: string) => new QuorateClient({ url, cluster, token });
  const owner = new QuorateClient({ url, token: bootstrapToken });
  const { value } = await owner.cluster.create({ name: "second", size: 1 });
  const second = clientOf("second", value.access_token);
  await second.accessTokens.create({ principal: "User:second" });
  return {
    platform,
    cwd,
    shell,
    clientOf,
    owner,
    readSecond: async () => ({
      record: (await owner.registry.get("second")).value,
      tokens: await second.accessTokens.list().all(),
    }),
    startBridge: (variables = {}) =>
      runUntil([MAIN, "bridge", "--token-file", "bridge.token"], "Press Ctrl-C", {
        cwd,
        env: { QUORATE_URL: url, ...variables },
      }),
  };
}

test("a cluster that has lost its majority is recovered without losing a message or touching another cluster", async (context) => {
  const { platform, cwd, shell, clientOf, owner, readSecond, startBridge } =
    await deployTwoClusters(context);
  const bridge = await startBridge();
  const { broker, session } = await startPrintedBroker(bridge.output(), cwd);
  const readerToken = await shell.run("quorate token create --principal User:reader 2>/dev/null");
  await shell.run("quorate acl allow User:reader --read-only");
  for (const step of stepsOf("docs/operating/backup.md")) await shell.check(step);
  await shell.run("mv metadata.backup in-r2; quorate cluster delete drill --purge --yes");
  await session.createTopic("newer", TOPIC);
  const traffic = await session.startTraffic("newer", { partitions: 1, intervalMs: 100 });
  const secondBefore = await readSecond();

  const lostIds = [3001, 3002];
  await platform.setConditions({ lostIds });
  for (const id of lostIds) await platform.abortObject(id);
  await expect.poll(() => shell.run("quorate status; echo $?"), PATIENT).toMatch(/\n3$/);

  const steps = recoverySteps("cloudflare", [1, 2, 3, 4, 5, 6, 7, 8, 9], {
    replacements: { "<path>": "path", "/var/lib/kafka": broker.dataFolder, "/etc/default": cwd },
    outputs: EXECUTED,
  });
  /** Runs the page up to the command that matches, and returns that command without running it. */
  const runUpTo = async (pattern: RegExp) => {
    while (!pattern.test(steps[0]!.command)) await shell.check(steps.shift()!);
    return steps.shift()!.command;
  };
  const firstOfCollection = await runUpTo(/^SOURCES=/);
  await bridge.stop();
  await shell.run(firstOfCollection);
  const plan = await shell.run(await runUpTo(/^recover \$OPTIONS$/));
  expect(plan).toMatch(/^Verdict: ready. The checks found no risk.\n/);
  expect(plan).toContain("1 of 3 voters were read. No broker has such a change.");
  const status = await runUpTo(/^quorate status$/);
  await startBridge(parseEnv(readFileSync(join(cwd, "quorate-bridge"), "utf8")));
  await expect.poll(() => shell.run(status), PATIENT).toMatch(/^11 +active /m);
  const deletion = await runUpTo(/^quorate cluster delete/);
  expect(await shell.run(`! ${deletion}`)).toContain("has not reached every controller");
  expect((await owner.registry.get("default")).value.state).toBe("deleted");
  expect(steps).toEqual([]);

  await platform.setConditions({ lostIds: [] });
  await session.createTopic("afterwards", TOPIC);
  await session.produce("afterwards", { prefix: "after", count: 10 });
  expect(await traffic.countLost()).toBe(0);
  const { received } = await session.consume("orders", { group: "g", count: 10 });
  expect(received).toEqual({ before: [[0, 9]] });
  expect(await shell.run("! quorate topic delete orders --yes")).toMatch(/disabled/i);
  const { topics } = clientOf("recovered", readerToken);
  expect((await topics.get("newer")).value.topic_name).toBe("newer");
  await expect(topics.create({ topic_name: "denied" })).rejects.toMatchObject({ status: 403 });
  expect(await readSecond()).toEqual(secondBefore);
}, 900_000);

test("a cluster keeps its name in a new deployment, and after a purge that rescues a broker with newer metadata", async (context) => {
  const { platform, cwd, shell, startBridge } = await deployTwoClusters(context);
  let bridge = await startBridge();
  const { broker, session } = await startPrintedBroker(bridge.output(), cwd);
  const options = { replacements: { "/var/lib/kafka": broker.dataFolder }, outputs: EXECUTED };
  // This test chooses the survivors, and starts the bridge itself.
  const runSteps = async (...numbers: number[]) => {
    for (const step of recoverySteps("cloudflare", numbers, options))
      if (!/^SURVIVORS=|start quorate-bridge/.test(step.command)) await shell.check(step);
  };
  const fillTopic = async (topic: string) => {
    await expect.poll(() => shell.run("quorate status"), PATIENT).toMatch(/^11 +active /m);
    await session.createTopic(topic, TOPIC);
    await session.produce(topic, { prefix: "before", count: 10 });
  };
  await shell.run("quorate backup metadata.backup; OLD=default NEW=default");
  await platform.setConditions({ lostIds: [3001, 3002] });
  await platform.restartObjects();

  const { url } = await platformOf(context, { bootstrapToken: platform.bootstrapToken });
  await bridge.stop();
  await runSteps(3);
  const preparation = recoverySteps("cloudflare", [4]);
  await shell.run(preparation.find(({ command }) => command.startsWith("SURVIVORS="))!.command);
  await shell.run(`QUORATE_URL=${url}`);
  await runSteps(4);
  expect(await shell.run("recover")).toContain("1 of 3 voters were read.");
  await runSteps(6, 7);
  bridge = await startBridge({ QUORATE_URL: url });
  await fillTopic("moved");
  await shell.run("quorate backup metadata.backup");
  await fillTopic("newer");

  const page = procedureOf(shell, "recovery", "Keep the cluster's name");
  const recoverInPlace = async (brokers: string, accepted: string) => {
    await bridge.stop();
    await shell.run(`BROKERS=${brokers} SURVIVORS=`);
    await runSteps(3);
    await page.confirm("--purge");
    await runSteps(4);
    await shell.run(`OPTIONS="${accepted}"`);
    await runSteps(6, 7);
    bridge = await startBridge({ QUORATE_URL: url });
  };
  const rescue = procedureOf(shell, "recovery", "Brokers with newer metadata");
  await recoverInPlace("", "--accept unverified");
  await rescue.poll("quorate status").toContain(rescue.code("broker-ahead"));
  await rescue.confirm("cluster delete");
  await recoverInPlace("localhost", `${rescue.code("--use")} $SOURCES/localhost*`);
  await fillTopic("rescued");
  for (const topic of ["orders", "moved", "newer", "rescued"]) {
    const { received } = await session.consume(topic, { group: topic, count: 10 });
    expect(received, topic).toEqual({ before: [[0, 9]] });
  }
}, 1_200_000);
