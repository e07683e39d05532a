/**
 * `quorate container` without a container: first starts, lost directories and readiness, in static
 * and dynamic quorums.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { containerHealth } from "../../../host/controller/container/health.ts";
import { freePorts } from "../../../host/ports.ts";
import { epochByClock } from "../../../src/controller/migration/restore/takeover.ts";
import { COLLECTION, shellIn } from "../../docs/guide-shell.ts";
import { procedureOf } from "../../docs/procedures/procedure.ts";
import { recoverySteps } from "../../docs/recovery-steps.ts";
import { HostedController } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

const PATIENT = { timeout: 180_000, interval: 250 };

class Container extends HostedController {
  variables: Record<string, string> = {};

  protected override get command(): readonly string[] {
    return ["container"];
  }

  /** Does not wait: a first start ends only when the others run. */
  run(...args: readonly string[]): void {
    for (const [name, value] of Object.entries(this.variables)) vi.stubEnv(name, value);
    this.start(...args).catch(() => undefined);
    vi.unstubAllEnvs();
  }

  async loseDirectory(): Promise<void> {
    await this.stop("SIGKILL");
    rmSync(this.directory, { recursive: true, maxRetries: 10 });
  }

  health() {
    return containerHealth(this.variables);
  }
}

async function newContainers(kind: string, count: number): Promise<Container[]> {
  const folder = testFolder();
  const all: Container[] = [];
  for (let id = 1; id <= count; id++)
    all.push(new Container(id, join(folder, `${id}`), await freePorts(2)));
  onTestFinished(async () => void (await Promise.all(all.map((one) => one.stop("SIGKILL")))));
  const voters = all.map(({ id, address }) => `${id}@${address}`).join();
  const servers = all.map(({ address }) => address).join();
  for (const one of all) {
    one.variables = {
      CLUSTER_ID: "cluster",
      KAFKA_PROCESS_ROLES: "controller",
      KAFKA_NODE_ID: `${one.id}`,
      KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
      KAFKA_LISTENERS: `CONTROLLER://${one.address}`,
      KAFKA_LOG_DIRS: one.directory,
      KAFKA_QUORATE_HTTP_LISTENER: one.baseUrl,
      ...(kind === "static"
        ? { KAFKA_CONTROLLER_QUORUM_VOTERS: voters }
        : {
            KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: servers,
            QUORATE_INITIAL_CONTROLLERS: voters,
          }),
    };
  }
  return all;
}

async function expectReady(all: readonly Container[]): Promise<void> {
  for (const one of all)
    await expect.poll(() => one.health(), PATIENT).toMatchObject({ isReady: true });
}

test.each(["static", "dynamic"])(
  "a %s quorum starts when all voters run, recovers one lost voter, and does not start anew after the loss of two",
  async (kind) => {
    const all = await newContainers(kind, 3);
    const [first, second, third] = all as [Container, Container, Container];
    const waiting = {
      isAlive: true,
      isReady: false,
      sentence: "Controller 1 waits for the other voters.",
    };
    const runWithoutThird = async (): Promise<void> => {
      for (const one of [first, second]) one.run();
      for (const one of [first, second])
        await one.waitFor("first-start-waiting", { address: third.address });
      expect(await first.health()).toEqual(waiting);
    };
    await runWithoutThird();
    third.run();
    await expectReady(all);
    const founders = all.filter((one) => one.events("first-start-decided")[0]?.isNew);
    expect(founders.length).toBeGreaterThanOrEqual(2);
    expect(founders.flatMap((one) => one.events("storage-lost"))).toEqual([]);
    const client = new QuorateClient({ url: third.baseUrl });
    await client.quotas.alter({
      entity: { user: "kept" },
      quotas: [{ name: "producer_byte_rate", value: 1 }],
    });

    await third.loseDirectory();
    expect(await third.health()).toMatchObject({ isAlive: false });
    third.run();
    expect(await third.waitFor("first-start-decided")).toMatchObject({ isNew: false });
    await third.waitFor("storage-lost");
    await expectReady(all);
    expect(await client.quotas.list().all()).toHaveLength(1);

    await third.stop("SIGKILL");
    await Promise.all([first.loseDirectory(), second.loseDirectory()]);
    await runWithoutThird();
    third.run();
    for (const one of [first, second]) {
      expect(await one.waitFor("first-start-decided")).toMatchObject({
        isNew: false,
        address: third.address,
      });
    }
    expect(await first.health()).toEqual(waiting);
  },
);

test.each([
  { tool: "kubectl", kind: "dynamic", lostCount: 3 },
  { tool: "docker", kind: "static", lostCount: 2 },
])(
  "the steps for $tool recover a $kind quorum that has lost $lostCount volumes",
  async ({ tool, kind, lostCount }) => {
    const all = await newContainers(kind, 3);
    const [first] = all as [Container];
    for (const one of all) one.run();
    await expectReady(all);
    const client = new QuorateClient({ url: first.baseUrl });
    await client.accessTokens.create({ principal: "User:kept" });
    const folder = testFolder();
    const shell = await shellIn(folder);
    await shell.run(`export QUORATE_URL=${first.baseUrl}; quorate backup metadata.backup`);
    await Promise.all(
      all.map((one) => (one.id > 3 - lostCount ? one.loseDirectory() : one.stop("SIGKILL"))),
    );
    const servers = all.map(({ address }) => address).join();
    for (const one of all) {
      const { KAFKA_CONTROLLER_QUORUM_VOTERS: _, ...others } = one.variables;
      one.variables = { ...others, KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: servers };
      one.run("--new-cluster", "false");
    }
    for (const one of all)
      await expect
        .poll(() => one.health(), PATIENT)
        .toMatchObject({ isAlive: true, isReady: false });

    // There is no broker with which to compare the backup.
    await shell.run("OPTIONS='--accept unverified'");
    const exec = ["env", ...Object.entries(first.variables).map((pair) => pair.join("="))].join(
      " ",
    );
    const replacements = {
      "docker exec -i controller-3000": exec,
      "kubectl -n kafka exec -i quorate-3000 --": exec,
      "/tmp": folder,
      3001: 2,
      3002: 3,
    };
    const [_overSsh, ...collection] = recoverySteps("containers", [3]);
    await procedureOf(shell, "recovery", COLLECTION[1]).run(`on_broker() { ${tool}`);
    const [docker, kubectl, ...steps] = recoverySteps("containers", [4, 5, 6, 7], { replacements });
    for (const step of [...collection, { docker, kubectl }[tool]!, ...steps])
      await shell.check(step);
    await expectReady(all);
    const tokens = await client.accessTokens.list().all();
    expect(tokens.map(({ principal }) => principal)).toContain("User:kept");
  },
);

test("the only voter starts a cluster, unless new clusters are forbidden", async () => {
  const [only] = (await newContainers("dynamic", 1)) as [Container];
  const startEpoch = epochByClock(Date.now());
  only.run();
  await expectReady([only]);
  const { leader_epoch } = (await new QuorateClient({ url: only.baseUrl }).quorum.get()).value;
  expect(leader_epoch).toBeGreaterThan(startEpoch);
  await only.loseDirectory();
  only.run("--new-cluster", "false");
  expect(await only.exited).toBe(78);
  expect(only.lines.at(-1)).toContain("there is no other voter to recover from");
});
