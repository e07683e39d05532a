/**
 * The Cloudflare procedures of voters.md and updating.md. A restart of all objects stands in for
 * `wrangler deploy`. The tests in test/system/upgrade cover a change of the code.
 */

import { test } from "vitest";
import { examplesOf, shellIn } from "../docs/guide-shell.ts";
import { testFolder } from "../support/command.ts";
import { platformOf } from "./hosted-cluster.ts";

const DEPLOY = "npx wrangler deploy";

test("the documented commands replace and move controllers, update and roll back, and keep the metadata", async (context) => {
  const { expect } = context;
  const platform = await platformOf(context);
  const shell = await shellIn(testFolder());
  await shell.run(`export QUORATE_URL=${platform.url} BOOTSTRAP_TOKEN=${platform.bootstrapToken}
    export QUORATE_TOKEN=$(quorate cluster create --controller-ids 3000,3001,3002)`);
  const acls = await shell.run("quorate acl allow User:bob --monitor");

  const examples = [
    ...examplesOf("docs/operating/voters.md").filter(
      ({ section, subsection }) =>
        /^(Replace a lost controller|Change the voters on Cloudflare)$/.test(section) &&
        subsection !== "On your own machines",
    ),
    ...examplesOf("docs/operating/updating.md"),
  ];
  expect(examples).toHaveLength(8);
  // test/docs/routine-tasks.test.ts grows a cluster of one controller.
  const others = examples.filter(({ command }) => !command.includes("voter add 3001"));
  for (const { command, output } of others) {
    if (command.startsWith(DEPLOY)) await platform.restartObjects();
    const rest = command.replace(DEPLOY, "").trim();
    if (rest !== "") await shell.checkLines({ command: rest, output });
  }
  expect(await shell.run("quorate acl list")).toBe(acls);
  await expect(shell.run("quorate cluster create")).rejects.toThrow("its voters have changed");
}, 600_000);
