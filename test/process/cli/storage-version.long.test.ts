/** Commands on the data of a build with another storage version. */

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { findDatabase } from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { checksumOf } from "../../../src/base/verified-table.ts";
import { startControllers } from "../../harness/controllers.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { execute, kafkaDirectory } from "../transfer/kafka-files.ts";

const REFUSAL = expect.stringMatching(/^Unsupported storage version 5: .*`quorate restore`/m);

function setVersion5(data: string, controllerId: number): void {
  const sql = new NodeSql(findDatabase(data, controllerId)!);
  const [row] = sql.all("SELECT document FROM format");
  sql.exec("UPDATE format SET version = 5, checksum = ?", checksumOf([5, row?.document]));
  sql.close();
}

test("quorate start refuses a data folder with another storage version", async () => {
  const data = join(testFolder(), "data");
  const [httpPort, kafkaPort] = await freePorts(4);
  await execute(kafkaDirectory(1), { data, kafkaPort: kafkaPort! });
  for (const id of [1, 2, 3]) setVersion5(data, id);
  const result = quorate(["start", "--data", data, "--http-port", String(httpPort)]);
  expect(result).toMatchObject({ status: 1, stderr: REFUSAL });
});

test("quorate controller refuses another storage version, with the status that prevents restarts", async () => {
  const quorum = await startControllers({ folder: testFolder() });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  await controller.stop();
  setVersion5(controller.directory, controller.id);
  expect(quorate(["controller", controller.file])).toMatchObject({ status: 78, stderr: REFUSAL });
});
