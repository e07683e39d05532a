/** The procedures under "Lost or leaked tokens" in docs/operating/access-control.md. */

import { expect, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { testFolder } from "../support/command.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../support/registry-deployment.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

test("an owner regains a lost administrator token, and locks out thieves of an access token and the bootstrap token", async () => {
  const leaked = await deploy();
  const { token, client } = await leaked.create("prod", { size: 1, first_port: 9193 });
  const tokenId = (await client.caller()).value.token_id!;
  const tokenOf = async (principal: string) =>
    (await client.accessTokens.create({ principal })).value.access_token;
  const shell = await shellIn(testFolder());
  // For a loopback address, the commands read .dev.vars.
  await shell.run(`echo BOOTSTRAP_TOKEN=${DEPLOYMENT_TOKEN} >deployment.env
    ln -s deployment.env .dev.vars
    echo ${await tokenOf("User:bob")} >bob.token
    echo ${await tokenOf("Broker:bridge")} >bridge.token`);
  const examples = examplesOf("docs/operating/access-control.md", {
    "https://<your worker>": leaked.url,
    kQ4ob5rhkdWz: tokenId,
    VU9MdtTzseJz: await shell.run("cut -c 4-15 bob.token"),
    "npx wrangler": "true",
  }).filter(({ section }) => section === "Lost or leaked tokens");
  const [setUp, printAgain, promote, backUp] = examples.splice(0, 4);
  const replaceAccessToken = examples.splice(0, 1);
  const [prepare, replaceSecret, ...lockOut] = examples;

  await shell.checkLines(setUp!);
  await expect(shell.checkLines(printAgain!)).rejects.toThrow("including --kafka-port 9193");
  await shell.run(`${printAgain!.command} --kafka-port 9193`);
  expect(await shell.run("cat first-prod.token")).toBe(token);
  for (const example of [promote, backUp]) await shell.checkLines(example!);
  // There is no broker with which to compare the backup.
  await shell.run(`quorate recover metadata.backup --accept unverified \\
    --url $QUORATE_URL --cluster recovered --execute >recovered.token`);
  await shell.run("quorate token list --cluster recovered --token-file recovered.token");

  await shell.run("QUORATE_TOKEN=$(cat regained.token)");
  for (const example of replaceAccessToken) await shell.checkLines(example);
  const callerOf = async (file: string) => {
    const token = await shell.run(`cat ${file}`);
    return new QuorateClient({ url: leaked.url, cluster: "prod", token }).caller();
  };
  await expect(callerOf("bob.token")).rejects.toMatchObject({ status: 401 });
  expect((await callerOf("bob-new.token")).value.principal).toBe("User:bob");

  // A deployment would also replace the code and the properties with those of this folder.
  expect(replaceSecret!.command).toMatch(/ secret bulk deployment\.env$/m);
  for (const example of [prepare, replaceSecret]) await shell.checkLines(example!);
  await leaked.close();
  const BOOTSTRAP_TOKEN = await shell.run("cut -d = -f 2 deployment.env");
  const { url, create } = await deploy({ folder: leaked.folder, vars: { BOOTSTRAP_TOKEN } });
  await expect(create("prod")).rejects.toMatchObject({ status: 401 });
  const owner = new QuorateClient({ url, token: BOOTSTRAP_TOKEN });
  await expect(owner.cluster.create({ name: "prod", first_port: 9193 })).rejects.toThrow(
    "cannot be shown again, because the bootstrap token",
  );
  const thief = new QuorateClient({ url, cluster: "prod", token });
  expect((await thief.caller()).value.principal).toBe("User:admin");

  await shell.run(`export QUORATE_URL=${url} QUORATE_TOKEN=$(cat regained.token)`);
  expect(lockOut).toHaveLength(2);
  for (const example of lockOut) await shell.checkLines(example);
  await expect(thief.topics.list().all()).rejects.toMatchObject({ status: 401 });
});
