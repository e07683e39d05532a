/** A follower on a read-only file system, and a controller that cannot start. */

import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { faultsOfMetrics } from "../../../client/sentences/faults.ts";
import { freePorts } from "../../../host/ports.ts";
import { startSingleProcess } from "../../../host/workerd/single-process.ts";
import { testFolder } from "../../support/command.ts";
import { startQuorum } from "./small-disk.ts";

test("a controller whose file system is read-only at its start is down until that is writable", async () => {
  const { disk, client, faults, second } = await startQuorum();
  // The kernel refuses the remount while a file is open for writing.
  await second.kill();
  disk.remount("ro");
  await expect(second.restart()).rejects.toThrow("EROFS");
  await expect.poll(faults).toMatchObject([{ controllerId: 2, name: "controller-down" }]);
  disk.remount("rw");
  await second.restart();
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "healthy" });
});

test("controllers that fail at every start are named as a restart loop", async () => {
  const properties = { "broker.session.timeout.ms": "soon" };
  const [httpPort = 0, kafkaPort = 0] = await freePorts(2);
  const kafkaPorts = new Map([[1, kafkaPort]]);
  const workerd = await startSingleProcess({
    dataPath: testFolder(),
    httpPort,
    kafkaPorts,
    properties,
  });
  onTestFinished(() => workerd.kill());
  const { gateway } = new QuorateClient({ url: workerd.baseUrl });
  await expect
    .poll(async () => faultsOfMetrics((await gateway.metrics()).value))
    .toEqual([{ controllerId: 1, name: "restart-loop", detail: null }]);
});
