/** The commands of docs/operating/access-control.md, under `npm start`. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

test("the access control guide gives a team its roles, rotates its token, and takes both away", async () => {
  const { cwd } = await startDev();
  const shell = await shellIn(cwd);
  expect(await shell.run("quorate cluster list")).toMatch(/^default +active/m);

  const examples = examplesOf("docs/operating/access-control.md", {
    // The commands also accept a whole token in place of its ID.
    "<token ID>": "$(cat payments.token)",
  });
  expect(examples).toHaveLength(5);
  const takeAway = examples.pop()!;
  for (const example of examples) await shell.checkLines(example);
  const createAdminToken = () =>
    shell.run("quorate token create --principal User:admin --token-file payments-new.token");
  await expect(createAdminToken()).rejects.toThrow("ALTER permission on the cluster is required");

  await shell.checkLines(takeAway);
  await expect(createAdminToken()).rejects.toThrow("is unknown, has expired or was revoked");
  expect(await shell.run("quorate acl list")).toBe("No ACLs.");
});
