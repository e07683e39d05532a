/**
 * The commands of docs/operating/access-control.md, under `npm start`. lost-token.long.test.ts
 * runs those for lost and leaked tokens.
 */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

test("the access control guide gives a team its roles, replaces tokens, takes access away, and removes someone who leaves", async () => {
  const { cwd, client } = await startDev();
  const shell = await shellIn(cwd);
  expect(await shell.run("quorate cluster list")).toMatch(/^default +active/m);

  const examples = examplesOf("docs/operating/access-control.md", {
    // The commands also accept a whole token in place of its ID.
    "<token ID>": "$(cat payments.token)",
    "<old token ID>": "$(cat bridge-old.token)",
    "<your token ID>": "$QUORATE_TOKEN",
    "<issued token ID>": "$(cat backup.token)",
  }).filter(({ section }) => section !== "Lost or leaked tokens");
  expect(examples).toHaveLength(12);
  const [replaceOwn] = examples.splice(4, 1);
  const leaving = examples.splice(7);
  const takeAway = examples.pop()!;
  await shell.run(
    "quorate token create --principal Broker:bridge --expires-in 3600 >bridge-old.token",
  );
  const doctor = () => shell.run("quorate doctor || true");
  expect(await doctor()).toMatch(/^warning +broker-tokens/m);
  for (const example of examples) await shell.checkLines(example);
  expect(await doctor()).toMatch(/^ok +broker-tokens/m);
  const createAdminToken = () =>
    shell.run("quorate token create --principal User:admin --token-file payments-new.token");
  await expect(createAdminToken()).rejects.toThrow("ALTER permission on the cluster is required");

  await shell.checkLines(takeAway);
  await expect(createAdminToken()).rejects.toThrow("is unknown, has expired or was revoked");
  expect(await shell.run("quorate acl list")).toBe("No ACLs.");

  // No role lets Carol issue tokens, so she also gets a single ACL.
  await shell.run("quorate acl allow User:carol --read-only");
  await shell.run("quorate token create --principal User:carol >carol.token");
  await shell.run("quorate token create --principal User:carol");
  await client.acls.create({
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal: "User:carol",
    host: "*",
    operation: "ALTER",
    permission: "ALLOW",
  });
  await shell.run(
    "quorate token create --principal User:backup --description 'nightly job' --token-file carol.token >backup.token",
  );
  const issuedId = await shell.run("cut -c 4-15 backup.token");
  for (const { command, output } of leaving)
    await shell.checkLines({ command, output: output.replace("1a7PdfVWYXDu", issuedId) });
  expect(await shell.run("quorate token list")).not.toMatch(/User:(carol|backup)/);
  expect(await shell.run("quorate acl list")).toBe("No ACLs.");

  await shell.run(". .wrangler/quorate/env");
  await expect(shell.run("quorate token rotate $QUORATE_TOKEN")).rejects.toThrow(
    "could lock the administrator out",
  );
  await shell.checkLines(replaceOwn!);
  await expect(shell.run("quorate token list")).rejects.toThrow("was revoked");
  expect(await shell.run("quorate token list --token-file admin-new.token")).toContain(
    "User:admin",
  );
});
