/**
 * `quorate recover` for `quorate start` and for a deployment whose first
 * voters were all replaced.
 */

import { globSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { start } from "../../host/local/start.ts";
import { controllerIdsOf } from "../../host/storage/data/controller-ids.ts";
import { findDatabase } from "../../host/storage/databases/controller-databases.ts";
import { quorate, testFolder } from "../support/command.ts";
import { project } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";
import { voterCommands } from "../support/voter-changes.ts";
import { serve } from "./wrangler-project.ts";

const MARK = "User:stored-in-every-log";
const ACCEPT = ["--accept", "unverified", "--execute"];

/**
 * Leaves the voters 4, 5 and 6, which all have the token of `MARK`. Returns the bootstrap servers
 * of the brokers.
 */
async function replaceVoters(client: QuorateClient) {
  await client.accessTokens.create({ principal: MARK });
  const { changes, voters } = voterCommands(client);
  for (const id of [1, 2, 3]) await changes.replace(id, id + 3);
  expect(await voters()).toBe("4:3 5:0 6:1");
  return await bootstrapPorts(client);
}

async function bootstrapPorts(client: QuorateClient) {
  return (await client.quorum.get()).value.bootstrap_endpoints.map(({ port }) => port);
}

async function expectRecovered(client: QuorateClient, ports: readonly number[]) {
  expect(await bootstrapPorts(client)).toEqual(ports);
  expect((await client.accessTokens.list().all()).map(({ principal }) => principal)).toContain(
    MARK,
  );
}

function removeDatabase(path: string): void {
  for (const file of globSync(`${path}*`)) rmSync(file);
}

test("a data folder continues from its last voter, at the ports that the brokers have", async () => {
  const data = join(testFolder(), "data");
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
  const run = async () => {
    const quorum = await start(
      { data, httpPort, kafkaPort, processes: false, controllerIds: [4, 5, 6] },
      () => {},
      () => {},
    );
    onTestFinished(quorum.close);
    return quorum;
  };
  const first = await run();
  const client = new QuorateClient({ url: first.baseUrl });
  await client.accessTokens.create({ principal: MARK });
  const lags = async () => (await client.quorum.get()).value.voters.map(({ lag }) => lag);
  await expect.poll(lags).toEqual([0, 0, 0]);
  const ports = await bootstrapPorts(client);
  await first.close();
  for (const id of [5, 6]) removeDatabase(findDatabase(data, id)!);

  const { status, stderr } = quorate(["recover", "--data", data, ...ACCEPT]);
  expect(status, stderr).toBe(0);
  expect(stderr).toContain("1 of 3 voters were read.");
  expect(stderr).not.toContain("The former addresses were");
  expect(
    globSync("replaced/*", { cwd: data }).map((one) => controllerIdsOf(join(data, one))),
  ).toEqual([[4, 5, 6]]);
  await run();
  await expectRecovered(client, ports);
  expect(await voterCommands(client).voters()).toBe("4:0 5:1 6:2");
}, 600_000);

test("a new deployment continues from the last object of the former one", async () => {
  const cwd = project([1, 2, 3]);
  const former = await serve(cwd);
  const env = former.createCluster();
  const ports = await replaceVoters(
    new QuorateClient({ url: former.url, token: env.QUORATE_TOKEN }),
  );
  await former.restart(() => {
    const hasMark = (file: string) => statSync(file).isFile() && readFileSync(file).includes(MARK);
    const databases = globSync(join(cwd, "state/v3/do/*/*.sqlite")).filter((path) =>
      globSync(`${path}*`).some(hasMark),
    );
    expect(databases).toHaveLength(3);
    for (const path of databases.slice(1)) removeDatabase(path);
  });

  const next = await serve(project(3));
  const args = ["recover", former.url, "--url", next.url, ...ACCEPT];
  const {
    status,
    stderr,
    stdout: token,
  } = quorate(args, { env: { ...env, BOOTSTRAP_TOKEN: next.bootstrapToken } });
  expect(status, stderr).toBe(0);
  expect(stderr).toContain("1 of 3 voters were read.");
  const client = new QuorateClient({ url: next.url, token });
  await expectRecovered(client, ports);
  await voterCommands(client).changes.add(7);
}, 900_000);
