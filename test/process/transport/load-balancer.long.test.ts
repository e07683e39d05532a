/**
 * A load balancer as the only bootstrap server of a quorum that grows from one voter to three. The
 * tests build on each other.
 */

import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { checkMigration } from "../../../host/migration/check/migration-check.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { requireLostMajority } from "../../../host/restore/quorum-probe.ts";
import { formatControllers, type HostedController } from "../../harness/controllers.ts";
import { forwardPort } from "../../harness/network/forward-port.ts";
import { Follower } from "../../support/follower.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-balancer-"));
const [port = 0] = await freePorts(1);
const balancer = { host: LOOPBACK, port };
let first: HostedController;
let second: HostedController;
let third: HostedController;
let stopBalancer: () => void;
let choose: () => { readonly port: number };

/** The next connections go to these servers in turn. */
function balance(...servers: readonly { readonly port: number }[]): void {
  let count = 0;
  choose = () => servers[count++ % servers.length]!;
}

/** The leader comes last. */
async function voters(): Promise<[HostedController, HostedController, HostedController]> {
  const { leader_id } = (await new QuorateClient({ url: second.baseUrl }).quorum.get()).value;
  const isLeader = ({ id }: HostedController) => Number(id === leader_id);
  return [first, second, third].sort((a, b) => isLeader(a) - isLeader(b)) as never;
}

beforeAll(async () => {
  stopBalancer = await forwardPort(port, async () => {
    const socket = connect(choose().port, LOOPBACK);
    await once(socket, "connect");
    return socket;
  });
  const properties = {
    "controller.quorum.bootstrap.servers": `${LOOPBACK}:${port}`,
    "controller.quorum.auto.join.enable": "true",
  };
  const { clusterId, controllers } = await formatControllers({ folder, properties });
  const format = { clusterId, noInitialControllers: true };
  const added = await formatControllers({ folder, ids: [2, 3], properties, format });
  [first] = controllers;
  [second, third] = added.controllers as [HostedController, HostedController];
});

afterAll(async () => {
  stopBalancer();
  await Promise.all([first, second, third].map((one) => one.stop("SIGKILL")));
  rmSync(folder, { recursive: true, maxRetries: 10 });
});

test("new controllers join, although their first connections have reached controllers without a leader", async () => {
  balance(first);
  await first.start();
  await first.waitFor("role-changed", { role: "leader" });
  for (const added of [second, third]) {
    balance(added, added, third, added, added, first);
    await added.start();
    await added.waitFor("voters-changed", { isVoter: true });
  }
  await first.waitFor("voters-changed", { voterIds: "1,2,3" });
});

test("migrate check passes a server that is down and a follower", async () => {
  const [follower, , leader] = await voters();
  const [down = 0] = await freePorts(1);
  balance({ port: down }, follower, { port: down }, leader);
  const { lines } = await checkMigration([], { to: "machines", bootstrapController: [balancer] });
  expect(lines[1]).toBe(
    `Controllers  1@${first.address}, 2@${second.address}, 3@${third.address}; dynamic quorum`,
  );
});

test("recover finds the working quorum", async () => {
  balance(...(await voters()));
  await expect(requireLostMajority([balancer], null)).rejects.toThrow("The quorum works");
});

test("follow copies the log, although it first reaches a server that is down", async () => {
  const [other, , leader] = await voters();
  const follower = await Follower.create(join(folder, "follower"), `${LOOPBACK}:${port}`);
  onTestFinished(async () => void (await follower.stop("SIGKILL")));
  const [down = 0] = await freePorts(1);
  balance({ port: down }, other, leader);
  await follower.start();
  await follower.untilCurrent();
});

test("the first voter recovers a lost database, although its format names no other voter", async () => {
  await first.stop();
  rmSync(join(first.directory, "quorate"), { recursive: true });
  balance(first, second, third);
  await first.start();
  await first.waitFor("fault-cleared", { fault: "storage-lost" });
  await first.waitFor("voters-changed", { voterIds: "1,2,3" });
});
