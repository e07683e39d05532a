/** A `quorate controller` that is no voter, and that `quorate.voter.principals` does not list. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

test("an observer without the rights of a voter recovers a lost database", async () => {
  const folder = testFolder();
  const bound = { "quorate.voter.principals": "1=User:voter" };
  const quorum = await startControllers({ folder, properties: bound });
  onTestFinished(quorum.close);
  const observers = await startControllers({
    folder,
    ids: [4],
    properties: { ...bound, "controller.quorum.bootstrap.servers": quorum.bootstrap },
    format: { clusterId: quorum.clusterId, noInitialControllers: true },
  });
  onTestFinished(observers.close);
  const [observer] = observers.controllers;
  await observer.waitFor("role-changed", { role: "follower" });
  await observer.waitFor("peer-failed", { cause: "not-authorized" });
  await observer.stop();
  rmSync(join(observer.directory, "quorate"), { recursive: true });
  await observer.start();
  await observer.waitFor("fault-cleared");
  expect(observer.events("storage-lost")).toHaveLength(1);
  expect(observer.events("role-changed").at(-1)).toMatchObject({ role: "follower", leaderId: 1 });
});
