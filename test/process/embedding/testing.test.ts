/** `quorate/testing`, and `quorate start` as a temporary quorum. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startQuorum } from "../../../host/local/testing.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { MAIN } from "../../harness/command.ts";
import { ROOT, testFolder } from "../../support/command.ts";

/**
 * Runs Node in a process group and with a temporary folder of its own, until it prints the event
 * `ready`.
 */
async function runNode(args: readonly string[]) {
  const folder = testFolder();
  const env = { ...process.env, TMPDIR: folder };
  const child = spawn(process.execPath, args, { cwd: ROOT, env, detached: true });
  onTestFinished(() => void child.kill("SIGKILL"));
  const remains = () => [
    ...readdirSync(folder).filter((name) => name.startsWith("quorate")),
    ...runningProcesses().filter(({ command }) => command.includes(folder)),
  ];
  for await (const line of createInterface(child.stdout)) {
    if (line.startsWith('{"event":"ready"')) return { child, ready: JSON.parse(line), remains };
  }
  throw new Error(`The process exited: ${await child.stderr.toArray()}`);
}

test("two quorums run at once, and the only broker of one is fenced and returns", async () => {
  const properties = { "broker.session.timeout.ms": "1000" };
  const secured = { "quorate.http.authentication.required": "true" };
  const [one, other] = await Promise.all([
    startQuorum({ brokers: 1, properties }),
    startQuorum({ controllers: 3, properties: secured }),
  ]);
  for (const { stop } of [one, other]) onTestFinished(stop);
  const { value: quorum } = await other.client.quorum.get();
  expect(quorum.endpoints.map(({ host, port }) => `${host}:${port}`).join()).toBe(
    other.bootstrapServers,
  );
  expect(quorum.voters).toHaveLength(3);
  expect(other.token).toMatch(/^kr_/);
  expect(await other.client.brokers.list().all()).toEqual([]);
  expect(await one.client.topics.list().all()).toEqual([]);

  const isFenced = async () => (await one.client.brokers.get(11)).value.is_fenced;
  one.silence(11);
  await expect.poll(isFenced).toBe(true);
  one.revive(11);
  await expect.poll(isFenced).toBe(false);
  expect(() => one.silence(12)).toThrow("Broker 12 is not simulated. Allowed: 11.");
  await one.stop();
  await expect(fetch(one.url)).rejects.toThrow("fetch failed");
});

test.each([
  [{ controllers: 0 }, "Invalid controllers: 0. Expected: an integer from 1 to 9."],
  [{ brokers: 1.5 }, "Invalid brokers: 1.5. Expected: an integer from 0 to 100."],
  [{ properties: { "num.partitions": "many" } }, "num.partitions"],
])("the options %j are refused", async (options, message) => {
  await expect(startQuorum(options)).rejects.toThrow(message);
});

test("SIGKILL for the whole process group leaves no process and no data", async () => {
  const program = `await (await import("./host/local/testing.ts")).startQuorum({ brokers: 1 });
    console.log('{"event":"ready"}');`;
  const { child, remains } = await runNode(["--input-type=module", "--eval", program]);
  expect(remains()).toContainEqual(
    expect.objectContaining({ command: expect.stringContaining("workerd serve") }),
  );
  process.kill(-child.pid!, "SIGKILL");
  await expect.poll(remains).toEqual([]);
});

test("quorate start --temporary reports free ports in the event ready, and deletes its data", async () => {
  const options = "--temporary --controller-ids 1 --http-port 0 --kafka-port 0 --json";
  const { child, ready, remains } = await runNode([MAIN, "start", ...options.split(" ")]);
  const { value: quorum } = await new QuorateClient({ url: ready.url }).quorum.get();
  expect(ready).toMatchObject({
    clusterId: quorum.cluster_id,
    controllers: [{ id: 1, host: "127.0.0.1", port: quorum.endpoints[0]!.port }],
  });
  child.kill("SIGTERM");
  expect(await once(child, "exit")).toEqual([0, null]);
  await expect.poll(remains).toEqual([]);
});
