/** The voter changes of voters.md that need other settings than machines.md. */

import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { readMetaProperties } from "../../../host/storage/data/meta-properties.ts";
import { formatControllers, startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { shellIn } from "../guide-shell.ts";
import { addKafkaScripts } from "../kafka-scripts.ts";
import { PATIENCE, procedureOf } from "./procedure.ts";

test("a static quorum is upgraded, and a new controller joins by itself, is removed and is unregistered", async () => {
  const folder = testFolder();
  const format = { releaseVersion: "4.4-IV2" };
  const quorum = await startControllers({
    folder,
    ids: [3000, 3001, 3002],
    isStatic: true,
    format,
  });
  onTestFinished(quorum.close);
  const { clusterId, bootstrap, controllers } = quorum;
  const [{ address, baseUrl }] = controllers;
  const shell = await shellIn(folder);
  await addKafkaScripts(shell);
  await shell.run(`export QUORATE_URL=${baseUrl}`);
  const open = (heading: string) =>
    procedureOf(shell, "voters", heading, { "c1.example.com:9093": address });
  const poll = (command: string) => expect.poll(() => shell.run(command), PATIENCE);

  const upgrade = open("Upgrade a static quorum");
  await poll("quorate verify").toContain("All controllers are intact");
  expect(await upgrade.run("kraft.version=1")).toContain("kraft.version was upgraded to 1.");
  const rowsWithoutLag = controllers.map(
    ({ id, directory }) =>
      `(?=.*^${id}\\s+${readMetaProperties(directory)!.directoryId}\\s+\\d+\\s+0\\s)`,
  );
  await upgrade.poll("describe --replication").toMatch(new RegExp(rowsWithoutLag.join(""), "ms"));
  const servers = upgrade.code("bootstrap.servers");
  for (const controller of controllers) {
    const text = readFileSync(controller.file, "utf8");
    const changed = text.replace(/^controller\.quorum\.voters=.*$/m, `${servers}=${bootstrap}`);
    writeFileSync(controller.file, changed);
    await controller.stop();
    await controller.start();
  }

  const joining = await formatControllers({
    folder,
    ids: [3003],
    properties: { [servers]: bootstrap, ...open("Join automatically").properties() },
    format: { clusterId, noInitialControllers: true },
  });
  onTestFinished(joining.close);
  await joining.controllers[0].start();
  await poll("quorate voter list").toContain("Voters: 3000, 3001, 3002, 3003.");
  const registered = `curl -fsS $QUORATE_URL/v3/clusters/${clusterId}/controllers |
    jq -c '[.data[].controller_id] | sort'`;
  await poll(registered).toBe("[3000,3001,3002,3003]");

  await joining.controllers[0].stop();
  expect(await shell.run("quorate voter remove 3003")).toContain("Voters: 3000, 3001, 3002.");
  const request = open("Remove a voter").code("DELETE").replace("{cluster_id}", clusterId);
  await shell.run(`curl -fsS -X ${request.replace(" /", " $QUORATE_URL/")}`);
  expect(await shell.run(registered)).toBe("[3000,3001,3002]");
}, 900_000);
