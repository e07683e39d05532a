/** A newcomer's first steps: `npm start`, the README's requests, and the first guide. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";
import { addKafkaScripts } from "./kafka-scripts.ts";
import { pasteReadmeIntoZsh, sendReadmeRequests } from "./readme-requests.ts";

test("after the requests of the README, a stock broker passes messages before and after the replacement of the active controller", async () => {
  // The broker of the README sends one heartbeat, and the machine may be busy.
  const { cwd, output, client } = await startDev(["--property=broker.session.timeout.ms=60000"]);
  const shell = await shellIn(cwd);
  await shell.run("export QUORATE_URL=http://127.0.0.1:1 QUORATE_TOKEN=of-another-cluster");
  const [, printedCommand = "", printedRequest = ""] = /^ {2}(\. .*)\n {2}(.*)$/m.exec(output())!;
  expect(await shell.run(printedCommand)).toContain("No brokers registered.");
  expect(JSON.parse(await shell.run(printedRequest))).toMatchObject({ data: [] });
  expect(await shell.run("env")).not.toMatch(/^QUORATE_(URL|TOKEN)=/m);
  expect(await shell.run("quorate doctor --skip clocks")).toMatch(/^\d+ ok, \d+ skipped$/m);
  await sendReadmeRequests(cwd);
  pasteReadmeIntoZsh(cwd);

  const [port = 0] = await freePorts(1);
  expect(output()).toContain("  kafka-server-start.sh .wrangler/state/server.properties\n");
  expect(output()).not.toContain("process.roles");
  const file = join(cwd, ".wrangler/state/server.properties");
  writeFileSync(file, readFileSync(file, "utf8").replace(":9092", `:${port}`));
  await addKafkaScripts(shell);
  const before = (await client.quorum.get()).value;
  const examples = examplesOf("docs/getting-started/first-cluster.md", { 9092: port });
  expect(examples).toHaveLength(7);
  for (const example of examples) await shell.checkLines(example);
  expect((await client.quorum.get()).value.leader_epoch).toBeGreaterThan(before.leader_epoch);
  expect(output()).toContain(`controller ${await shell.run("echo $LEADER")} is deleted`);
  await expect.poll(output).toContain("broker 11 shut down");
});
