/** When `npm start` may take the name of its Worker in Wrangler's dev registry. */

import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { getWorkerRegistry } from "miniflare";
import { expect, onTestFinished, test } from "vitest";
import { claimName } from "../../../cli/deploy/dev-registry.ts";
import { testFolder } from "../../support/command.ts";

const TAKEN = "another development server has that name";

async function obstacleIn(path: string, name = "quorate"): Promise<string | null> {
  const registry = { getDefaultDevRegistryPath: () => path, getWorkerRegistry };
  return (await claimName(registry, name)).obstacle;
}

test("of two instances that start together, only one gets the name", async () => {
  const path = testFolder();
  const obstacles = [obstacleIn(path), obstacleIn(path), obstacleIn(path, "other")];
  expect(await Promise.all(obstacles)).toEqual([null, TAKEN, null]);
});

test("the entry of a running server is kept, and that of a killed one is removed", async () => {
  const path = testFolder();
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const debugPortAddress = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const entry = join(path, "quorate");
  writeFileSync(entry, JSON.stringify({ debugPortAddress }));
  expect([await obstacleIn(path), existsSync(entry)]).toEqual([TAKEN, true]);
  server.close();
  expect([await obstacleIn(path), existsSync(entry)]).toEqual([null, false]);
});

test("a registry that cannot be written does not stop the start", async () => {
  const file = join(testFolder(), "file");
  writeFileSync(file, "");
  expect(await obstacleIn(file)).toMatch(/^ENOTDIR: /);
});
