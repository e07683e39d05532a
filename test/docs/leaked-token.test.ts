/** The FAQ's procedure for a leaked bootstrap token. */

import { expect, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { newSecret } from "../../host/storage/secrets/secret-sources.ts";
import { testFolder } from "../support/command.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../support/registry-deployment.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

test("a new bootstrap token leaves the first access token valid, and the commands of the FAQ revoke it", async () => {
  const leaked = await deploy();
  await leaked.create("orders", { size: 1 });
  // This is how a thief of the bootstrap token gets the administrator's token.
  const { token } = await leaked.create("orders", { size: 1 });
  await leaked.close();

  const { url } = await deploy({ folder: leaked.folder, vars: { BOOTSTRAP_TOKEN: newSecret() } });
  const formerOwner = new QuorateClient({ url, token: DEPLOYMENT_TOKEN });
  await expect(formerOwner.registry.list().all()).rejects.toMatchObject({ status: 401 });
  const thief = new QuorateClient({ url, cluster: "orders", token });
  const { principal, token_id: tokenId } = (await thief.caller()).value;
  expect(principal).toBe("User:admin");

  const shell = await shellIn(testFolder());
  await shell.run(`export QUORATE_URL=${url} QUORATE_CLUSTER=orders QUORATE_TOKEN=${token}`);
  const [create, revoke] = examplesOf("docs/getting-started/faq.md", { "<token ID>": tokenId! });
  expect(await shell.run(create!.command)).toMatch(
    new RegExp(`^${tokenId} .*The token that the cluster was created with`, "m"),
  );
  await shell.run(revoke!.command);
  await expect(thief.topics.list().all()).rejects.toMatchObject({ status: 401 });
  expect(await shell.run("quorate token list")).not.toContain(tokenId);
});
