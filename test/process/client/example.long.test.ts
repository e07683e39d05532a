/** The program in examples/client, with the built client as the package `quorate`. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Quorate } from "../../../harness/quorate.ts";
import { ROOT, runUntil, testFolder } from "../../support/command.ts";

test("the example registers a broker, prints the records of a new topic, and unregisters at Ctrl-C", async () => {
  const cwd = testFolder();
  const installed = join(cwd, "node_modules/quorate");
  cpSync(join(ROOT, "examples/client"), cwd, { recursive: true });
  cpSync(join(ROOT, "package.json"), join(installed, "package.json"));
  const project = ["-p", join(ROOT, "tools/build/tsconfig.client.json")];
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  execFileSync(process.execPath, [tsc, ...project, "--outDir", join(installed, "dist/client")]);
  // The topic needs an active broker, also if the machine delays its heartbeats.
  const quorate = await Quorate.startInOneProcess({
    properties: { "broker.session.timeout.ms": "3600000" },
  });
  onTestFinished(() => quorate.close());
  const client = quorate.client();
  const env = { QUORATE_URL: quorate.controller(1).baseUrl };

  const example = await runUntil(["broker.js"], "BROKER_REGISTRATION_CHANGE_RECORD", { cwd, env });
  await client.topics.create({ topic_name: "orders" });
  await expect
    .poll(example.output)
    .toMatch(/^\d+ TOPIC_RECORD \{.*"name":"orders".*\n\d+ PARTITION_RECORD .*"leader":100/m);
  example.child.kill("SIGINT");
  expect(await once(example.child, "close")).toEqual([0, null]);
  expect(example.output()).toMatch(
    /^Registered broker 100 with epoch \d+\.\n.*\nUnregistered broker 100\.\n$/s,
  );
  expect(await client.brokers.list().all()).toEqual([]);
});
