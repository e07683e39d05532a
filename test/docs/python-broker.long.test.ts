/** "Write a broker", which runs examples/python/broker.py against `npm start`. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { deploy } from "../harness/deployment/deployment.ts";
import { ROOT, testFolder } from "../support/command.ts";
import { startDev } from "../support/dev-project.ts";
import { SHORT_SESSIONS } from "../support/example-fleet.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

/** The guide fences no broker by a timeout, and a busy machine must not either. */
const LONG_SESSIONS = "--property=broker.session.timeout.ms=600000";

const BROKER = join(ROOT, "examples/python/broker.py");

async function stateOf(client: QuorateClient) {
  const brokers = await client.brokers.list().all();
  const partitions = await client.partitions.list("orders").all();
  return {
    brokers: brokers.map(({ broker_epoch, is_fenced }) => ({ broker_epoch, is_fenced })),
    partitions: partitions.map(({ leader_id, isr }) => ({ leader_id, isr })),
  };
}

test("the Python brokers hand over their partitions, rejoin the ISR, and carry on after a restart of the controllers", async () => {
  const { cwd, client, httpPort, stop } = await startDev([
    LONG_SESSIONS,
    "--property=auto.leader.rebalance.enable=false",
  ]);
  symlinkSync(join(ROOT, "examples"), join(cwd, "examples"));
  const shell = await shellIn(cwd);
  // After a failure, SIGTERM would leave the brokers waiting for a controlled shutdown.
  onTestFinished(async () => void (await shell.run("kill -9 $(jobs -p) || true")));
  const examples = examplesOf("docs/getting-started/write-a-broker.md");
  const cleanUp = examples.pop()!;
  for (const example of examples) {
    await shell.checkLines(example);
    // The lines of the two brokers differ only in their numbers.
    if (example.command === "quorate broker list")
      await expect.poll(() => shell.run(`${example.command} | grep -c active`)).toBe("2");
  }
  const rejoined = { leader_id: 102, isr: [102, 101] };
  await expect.poll(() => stateOf(client)).toMatchObject({ partitions: [rejoined, rejoined] });
  const before = await stateOf(client);

  await stop();
  await expect.poll(() => shell.run("cat 102.log")).toContain("request failed: ");
  await startDev([`--http-port=${httpPort}`], cwd);
  await client.topics.create({ topic_name: "later", replicas_assignments: { 0: [101, 102] } });
  await expect.poll(() => shell.run("cat 101.log")).toContain("later/0: leader in leader epoch 0");
  await expect.poll(() => shell.run("cat 102.log")).toContain("later/0: follower in");
  expect(await stateOf(client)).toEqual(before);

  await shell.checkLines(cleanUp);
  expect(await shell.run("tail -qn 1 101.log 102.log")).toBe("shut down\nshut down");
  expect(await client.brokers.list().all()).toEqual([]);
});

test("with a short session and Cloudflare's hold, a killed Python broker is fenced", async () => {
  const deployment = await deploy({ controllerCount: 1, properties: SHORT_SESSIONS });
  onTestFinished(deployment.close);
  const token = await deployment.createCluster();
  const client = deployment.clientOf(token);
  const clusterUrl = `${deployment.url}/kafka/v3/clusters/${await client.cluster.id()}`;
  // The token ends with a line break, as it often does in a Kubernetes Secret.
  const env = { ...process.env, CLUSTER_URL: clusterUrl, QUORATE_TOKEN: `${token}\n` };
  const [killed] = ["101", "102", "103"].map((id) => {
    const child = spawn("python3", [BROKER, id], { cwd: testFolder(), env });
    onTestFinished(() => void child.kill("SIGKILL"));
    return child;
  });
  const fenced = async () => (await client.brokers.list().all()).map((one) => one.is_fenced);
  await expect.poll(fenced).toEqual([false, false, false]);
  killed!.kill("SIGKILL");
  await expect.poll(fenced).toEqual([true, false, false]);
});

test("a Python broker whose disk was wiped is not elected, and rejoins the ISR on its new disk", async () => {
  const properties = { "broker.session.timeout.ms": "600000" };
  const deployment = await deploy({ controllerCount: 1, properties });
  onTestFinished(deployment.close);
  const token = await deployment.createCluster();
  const client = deployment.clientOf(token);
  const clusterUrl = `${deployment.url}/kafka/v3/clusters/${await client.cluster.id()}`;
  const cwd = testFolder();
  const start = async (id: number) => {
    const env = { ...process.env, CLUSTER_URL: clusterUrl, QUORATE_TOKEN: token };
    const child = spawn("python3", [BROKER, `${id}`], { cwd, env });
    onTestFinished(() => void child.kill("SIGKILL"));
    await expect.poll(async () => (await client.brokers.get(id)).value.is_fenced).toBe(false);
    return () => child.kill() && once(child, "exit");
  };
  const folderOf = (id: number) => join(cwd, `.quorate-example/python-${id}`);
  const directoryOf = (id: number) => readFileSync(join(folderOf(id), "directory-id"), "utf8");
  const partition = async () => (await client.partitions.get("orders", 0)).value;

  const [stop101, stop102] = [await start(101), await start(102)];
  await client.topics.create({ topic_name: "orders", replicas_assignments: { 0: [101, 102] } });
  const intactId = directoryOf(102);
  await stop102();
  await stop101();
  rmSync(folderOf(101), { recursive: true });
  await start(101);
  const disk_problems = [{ broker_id: 101, problem: "emptied" }];
  await expect.poll(partition).toMatchObject({ leader_id: -1, disk_problems });

  await start(102);
  await client.elections.elect({ election_type: "UNCLEAN" });
  await expect.poll(partition).toMatchObject({ leader_id: 102, isr: [102, 101] });
  expect(directoryOf(102)).toBe(intactId);
});

test("the Python broker refuses a token with two lines, and does not print it", () => {
  const env = { ...process.env, CLUSTER_URL: "http://127.0.0.1:1", QUORATE_TOKEN: "kr_a\nkr_b" };
  const options = { cwd: ROOT, env, encoding: "utf8", timeout: 30_000 } as const;
  expect(spawnSync("python3", ["examples/python/broker.py", "101"], options)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: "QUORATE_TOKEN must be one line of ASCII.\n",
  });
});
