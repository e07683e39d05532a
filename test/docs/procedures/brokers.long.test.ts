/** The broker problems in docs/operating/troubleshooting.md, with stock brokers. */

import { expect, onTestFinished, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { startControllers } from "../../harness/controllers.ts";
import { type Broker, createBroker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { TOOL_VERSION } from "../../harness/kafka/releases.ts";
import { MAIN, runUntil, testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { shellIn } from "../guide-shell.ts";
import { PATIENCE, procedureOf } from "./procedure.ts";

const TEST_TIMEOUT_MS = 1_200_000;
/** By default, a broker exits if it cannot register within a minute. */
const PATIENT_START = { "initial.broker.registration.timeout.ms": "600000" };

async function startCluster() {
  const { url, create } = await deploy({ vars: { CONTROLLER_COUNT: "3" } });
  const firstPort = await freeTriple(6);
  const { token, client } = await create("default", { first_port: firstPort });
  const { cluster_id: clusterId } = (await client.quorum.get()).value;
  const cwd = testFolder();
  const shell = await shellIn(cwd);
  await shell.run(`export QUORATE_URL=${url} QUORATE_TOKEN=${token}`);
  return {
    shell,
    client,
    open: (heading: string) => procedureOf(shell, "troubleshooting", heading),
    async startBridge(printToken = "quorate token create --principal Broker:bridge") {
      await shell.run(`${printToken} >bridge.token`);
      const args = [MAIN, "bridge", "--url", url, "--token-file", "bridge.token"];
      return await runUntil(args, "Press Ctrl-C", { cwd });
    },
    async startBroker(nodeId: number, version: string = TOOL_VERSION, folder = testFolder()) {
      const controllers = [0, 1, 2].map((index) => `127.0.0.1:${firstPort + index}`).join();
      const options = { version, nodeId, controllers, clusterId, folder };
      const broker = await createBroker({ ...options, properties: PATIENT_START });
      onTestFinished(() => broker.kill());
      await broker.start();
      return broker;
    },
  };
}

test(
  "each reason why a broker does not join appears in its log, and the remedy lets it join",
  async () => {
    const { shell, open, startBridge, startBroker } = await startCluster();
    const page = open("A broker does not join");
    const expectLogged = (broker: Broker, error: string) =>
      expect.poll(() => broker.logText(), PATIENCE).toContain(page.code(error));
    const expectActive = (id: number) =>
      page.poll("broker list").toMatch(new RegExp(`^${id} +active `, "m"));

    const folder = testFolder();
    const old = await startBroker(11, "3.9.2", folder);
    await expectLogged(old, "could not be established");
    await shell.run("quorate acl allow User:bob --read-only");
    const bridge = await startBridge("quorate token create --principal User:bob");
    await expect.poll(bridge.output, PATIENCE).toContain("403");
    await bridge.stop();
    await startBridge(page.code("token create"));
    await expectLogged(old, "UNSUPPORTED_VERSION");
    expect(await page.run("feature list")).toContain("4.0-IV3");
    await old.kill();
    const upgraded = await startBroker(11, TOOL_VERSION, folder);
    await expectActive(11);

    await shell.run("quorate broker unregister 11 --yes");
    await expectLogged(upgraded, "STALE_BROKER_EPOCH");
    await upgraded.kill();
    await upgraded.start();
    await expectActive(11);

    const twin = await startBroker(11);
    await expectLogged(twin, "DUPLICATE_BROKER_REGISTRATION");
    await twin.kill();

    const conflict = procedureOf(shell, "faults", "broker-id-conflict");
    const namesake = await startBroker(3000);
    const logUnderNamesake = () => conflict.run("voter lead", 3000).then(() => namesake.logText());
    await expect.poll(logUnderNamesake, PATIENCE).toContain(page.code("IllegalStateException"));
    await namesake.kill();
    await conflict.run("voter lead", 3001);
    await conflict.confirm("voter replace", 3000, 3003);
    await namesake.start();
    await expectActive(3000);
  },
  TEST_TIMEOUT_MS,
);

test(
  "the commands name the broker that is out of sync, and explain an unclean election",
  async () => {
    const { client, open, startBridge, startBroker } = await startCluster();
    await startBridge();
    const [first, second] = await Promise.all([startBroker(11), startBroker(12)]);
    for (const broker of [first, second]) await broker.waitRunning(PATIENCE.timeout);
    await client.topics.create({ topic_name: "orders", replicas_assignments: { 0: [11, 12] } });
    await client.topicConfigs.set("orders", "min.insync.replicas", "2");
    const session = await ClientSession.start({ brokers: first.bootstrap });
    onTestFinished(() => session.close());

    const page = open("Too few replicas are in sync");
    await second.stop();
    await page.poll("partition list").toMatch(/^orders +0 +11 .*11,12 +11\b/m);
    expect(await page.run("broker describe", 12)).toMatch(/^Reason +Broker 12 shut down/m);
    await second.start();
    await page
      .poll("partition list")
      .toBe("No partition has the state under-min-isr, or none that you may describe.");
    const { acknowledged } = await session.produce("orders", { prefix: "m", count: 10 });
    expect(acknowledged).toEqual([[0, 9]]);

    const election = open("An unclean election has happened");
    await client.topicConfigs.set("orders", "unclean.leader.election.enable", "true");
    // With a minimum of 2, broker 12 would stay eligible, and its election would be clean.
    await client.topicConfigs.set("orders", "min.insync.replicas", "1");
    second.suspend();
    await page.poll("broker describe", 12).toMatch(/^State +fenced/m);
    await first.stop();
    second.resume();
    await election
      .poll("quorate why", "orders", 0)
      .toMatch(/Broker 12 became the leader.*unclean/s);
    expect(await election.run("quorate log")).toMatch(/unclean/i);
  },
  TEST_TIMEOUT_MS,
);

test("a broker that a self-hosted controller refuses joins once it is a super user", async () => {
  const folder = testFolder();
  const page = procedureOf(await shellIn(folder), "troubleshooting", "A broker does not join");
  const properties = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" };
  const { clusterId, bootstrap, controllers, close } = await startControllers({
    folder,
    properties,
  });
  onTestFinished(close);
  const options = {
    version: TOOL_VERSION,
    nodeId: 11,
    clusterId,
    folder,
    properties: PATIENT_START,
  };
  const broker = await createBroker({ ...options, controllers: bootstrap });
  onTestFinished(() => broker.kill());
  await broker.start();
  await expect.poll(() => broker.logText(), PATIENCE).toContain(page.code("Authorization"));
  await controllers[0].stop();
  await controllers[0].start("--override", `${page.code("super.users")}=User:ANONYMOUS`);
  await expect.poll(() => broker.isAlive).toBe(false);
  await broker.start();
  await broker.waitRunning(PATIENCE.timeout);
});
