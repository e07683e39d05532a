/**
 * One bootstrap name with the addresses of all controllers, as a headless service of Kubernetes has
 * them.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../../harness/controllers.ts";
import { Network } from "../../harness/network/network.ts";
import { testFolder } from "../../support/command.ts";

const PORT = 9093;

test("a new controller finds the leader behind a name whose first address is its own, also after it has lost its database", async () => {
  const network = await Network.create();
  onTestFinished(() => network.close());
  const [own, down, other] = [
    await network.addHost("new.test"),
    await network.addHost("down.test"),
    await network.addHost("leader.test"),
  ];
  await network.cut([down]);
  network.addName("all.test", [own, down, other]);
  const folder = testFolder();
  const properties = ({ host }: { host: { name: string } | undefined }) => ({
    "controller.quorum.bootstrap.servers": `all.test:${PORT}`,
    listeners: `CONTROLLER://:${PORT}`,
    "advertised.listeners": `CONTROLLER://${host?.name}:${PORT}`,
  });
  const quorum = await formatControllers({ folder, hosts: [other], properties });
  onTestFinished(quorum.close);
  const format = { clusterId: quorum.clusterId, noInitialControllers: true };
  const added = await formatControllers({ folder, ids: [2], hosts: [own], properties, format });
  onTestFinished(added.close);
  const [observer] = added.controllers;

  // Without a leader, its first connections can only reach itself.
  await observer.start();
  await quorum.controllers[0].start();
  await observer.waitFor("role-changed", { role: "follower", leaderId: 1 });
  await observer.waitFor("voters-changed", { voterIds: "1" });

  await observer.stop();
  rmSync(join(observer.directory, "quorate"), { recursive: true });
  await observer.start();
  await observer.waitFor("fault-cleared", { fault: "storage-lost" });
  expect(observer.events("role-changed").at(-1)).toMatchObject({ role: "follower", leaderId: 1 });
});
