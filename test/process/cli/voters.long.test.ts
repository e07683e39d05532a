/**
 * `quorate voter` changes the voters of `quorate controller` processes while an HTTP client writes.
 */

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import {
  formatControllers,
  type HostedController,
  startControllers,
} from "../../harness/controllers.ts";
import { MAIN, testFolder } from "../../support/command.ts";

const WRITE_INTERVAL_MS = 50;

/** Writes a quota for one new user after the other. A failed write fails `stop`. */
function startWriting(client: QuorateClient) {
  const users: string[] = [];
  let isStopped = false;
  const writing = (async () => {
    while (!isStopped) {
      const user = `user-${users.length}`;
      await client.quotas.alter({
        entity: { user },
        quotas: [{ name: "producer_byte_rate", value: 1024 }],
      });
      users.push(user);
      await sleep(WRITE_INTERVAL_MS);
    }
  })();
  writing.catch(() => undefined);
  return {
    async stop(): Promise<string[]> {
      isStopped = true;
      await writing;
      return users;
    },
  };
}

test("a quorum grows from 1 to 3 voters and replaces all of them without losing a write", async () => {
  const folder = testFolder();
  const first = await startControllers({ folder });
  onTestFinished(first.close);
  const servers = [first.bootstrap];
  const all = new Map<number, HostedController>([[1, first.controllers[0]]]);
  async function observer(id: number): Promise<HostedController> {
    const { controllers, close } = await formatControllers({
      folder,
      ids: [id],
      properties: { "controller.quorum.bootstrap.servers": servers.join() },
      format: { clusterId: first.clusterId, noInitialControllers: true },
    });
    onTestFinished(close);
    const [controller] = controllers;
    await controller.start();
    servers.push(controller.address);
    all.set(id, controller);
    return controller;
  }
  // The gateway of the last voter serves all requests, first as that of an observer.
  const gateway = await observer(6);
  await gateway.waitFor("voters-changed");
  const client = new QuorateClient({ url: gateway.baseUrl });
  const writer = startWriting(client);
  onTestFinished(async () => void (await writer.stop()));
  async function voter(...args: (string | number)[]): Promise<string[]> {
    const command = ["--no-warnings", MAIN, "voter", ...args.map(String), "--url", gateway.baseUrl];
    const { stdout } = await promisify(execFile)(process.execPath, command);
    return stdout.trim().split("\n");
  }

  await observer(2);
  expect((await voter("add", 2)).at(-1)).toBe("Voters: 1, 2. The quorum survives no failure.");
  await observer(3);
  expect((await voter("add", 3)).at(-1)).toBe("Voters: 1, 2, 3. The quorum survives 1 failure.");
  for (const [oldId, newId, voters] of [
    [1, 4, "2, 3, 4"],
    [2, 5, "3, 4, 5"],
    [3, 6, "4, 5, 6"],
  ] as const) {
    if (!all.has(newId)) await observer(newId);
    expect(await voter("lead", oldId)).toContainEqual(
      expect.stringContaining(`Controller ${oldId} leads`),
    );
    expect((await voter("replace", oldId, newId)).at(-1)).toBe(
      `Voters: ${voters}. The quorum survives 1 failure.`,
    );
    await all.get(oldId)!.stop();
  }
  expect((await voter("list")).at(-1)).toBe("Voters: 4, 5, 6. The quorum survives 1 failure.");

  const written = await writer.stop();
  const stored = await client.quotas.list().all();
  expect(stored.map(({ entity }) => entity.user).sort()).toEqual(written.toSorted());
}, 600_000);
