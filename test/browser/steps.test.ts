/** The steps and commands that the console offers under `npm start`, each in a new terminal. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { expect, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { show } from "../harness/browser/browser.ts";
import { project } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";
import { checkedBrowser, expectAccessible } from "./checks.ts";
import { commandsIn, npmStart, run } from "./terminal.ts";

const browser = checkedBrowser();

test("the commands of the sign-in page and the API screen work, and the printed link keeps a shared moment", async () => {
  const [cwd, httpPort] = [project(1), await freeTriple()];
  const url = `http://127.0.0.1:${httpPort}`;
  const { link } = await npmStart(
    [`--http-port=${httpPort}`, `--kafka-port=${await freeTriple()}`],
    cwd,
  );
  const signIn = await browser.open(`http://localhost:${httpPort}`);
  await expectAccessible(signIn, "sign-in-local");
  const [token] = /kr_[\w-]+/.exec(await run(await commandsIn(signIn), cwd))!;
  await signIn.fill("[name=token]", token);
  await signIn.keyboard.press("Enter");
  await signIn.getByText("The quorum is ready.").waitFor();
  await signIn.keyboard.press("?");
  expect(await signIn.textContent("dialog :focus")).toBe("Close");

  const at = (await new QuorateClient({ url, token }).log.batch()).value.newest_offset;
  const shared = await browser.open(`${url}/log?at=${at}`);
  await shared.getByLabel("Access token").waitFor();
  const page = await shared.context().newPage();
  await page.goto(link);
  await page.getByText(`The cluster as it was at offset ${at}`).waitFor();
  expect(page.url()).toBe(`${url}/log?at=${at}`);

  await show(page, "/docs?operation=getQuorum");
  expect(JSON.parse(await run(await commandsIn(page), cwd))).toMatchObject({ kind: "KafkaQuorum" });
  await show(page, "/docs?operation=listRegisteredClusters");
  await page.getByText("Permission: the bootstrap token.").waitFor();
  await expectAccessible(page, "docs-registry");
  const { BOOTSTRAP_TOKEN } = parseEnv(readFileSync(join(cwd, ".dev.vars"), "utf8"));
  expect(await run(await commandsIn(page), cwd, `${BOOTSTRAP_TOKEN}\n`)).toContain(
    '"name":"default"',
  );
  await show(page, "/docs?operation=getRestore");
  await page.getByText("Permission: the bootstrap token.").waitFor();
  await show(page, "/docs?operation=revokeAccessToken");
  await page.getByText("Replace TOKEN_ID, and run").waitFor();
});
