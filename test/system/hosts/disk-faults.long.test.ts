/**
 * A follower on a real file system that fills up or becomes read-only, and a controller that cannot
 * start.
 */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { faultsOfMembers, faultsOfMetrics } from "../../../client/sentences/faults.ts";
import { parseEvent } from "../../../host/output/log-event.ts";
import { freePorts } from "../../../host/ports.ts";
import {
  processFolder,
  STORAGE_FOLDER,
} from "../../../host/storage/databases/controller-databases.ts";
import { startSingleProcess } from "../../../host/workerd/single-process.ts";
import { CommandProcess } from "../../harness/controller-process.ts";
import { formatControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

const DISK_BYTES = 8 << 20;

/** A small file system in a private mount namespace. Other processes reach it through /proc. */
async function smallDisk() {
  const mountPoint = testFolder();
  const script = `mount -t tmpfs -o size=${DISK_BYTES} tmpfs "$0" && echo mounted && exec cat`;
  const holder = spawn("unshare", ["--map-root-user", "--mount", "sh", "-c", script, mountPoint]);
  onTestFinished(() => void holder.kill());
  const [first] = await Promise.race([once(holder.stdout, "data"), once(holder.stderr, "data")]);
  expect(String(first)).toBe("mounted\n");
  const enter = ["--target", String(holder.pid), "--user", "--mount", "--preserve-credentials"];
  return {
    path: `/proc/${holder.pid}/root${mountPoint}`,
    remount: (mode: "ro" | "rw") =>
      execFileSync("nsenter", [...enter, "mount", "-o", `remount,bind,${mode}`, mountPoint]),
  };
}

/** A quorum whose controller 2 stores its database on a small disk. */
async function startQuorum() {
  const disk = await smallDisk();
  const quorum = await formatControllers({ folder: testFolder(), ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const second = quorum.controllers[1]!;
  symlinkSync(disk.path, join(processFolder(second.directory), STORAGE_FOLDER));
  const events: string[] = [];
  second.onLine = (line) => {
    const { event = "", fault } = parseEvent(line) ?? { fault: undefined };
    // Only a call reveals why a commit has failed, so `restart-loop` can come first.
    if (String(fault ?? event).startsWith("disk-")) events.push(event);
  };
  const controllers = quorum.controllers.map((controller) => new CommandProcess(controller));
  await Promise.all(controllers.map((controller) => controller.restart()));
  const client = new QuorateClient({ url: controllers[0]!.baseUrl, clusterId: quorum.clusterId });
  const lags = async () => (await client.quorum.get()).value.voters.map(({ lag }) => lag);
  await expect.poll(lags).toEqual([0, 0, 0]);
  /** The faults after another change. */
  const faults = async () => {
    await client.accessTokens.create({ principal: "User:writer" });
    return faultsOfMembers((await client.quorum.listMembers().first()).value);
  };
  return { disk, events, client, faults, second: controllers[1]! };
}

test("the gateway of a controller names its full disk, and the controller returns when space is freed", async () => {
  const { disk, events, client, faults, second } = await startQuorum();
  const filler = join(disk.path, "filler");
  expect(() => writeFileSync(filler, new Uint8Array(DISK_BYTES))).toThrow("ENOSPC");
  await expect.poll(faults).toMatchObject([{ controllerId: 2, name: "controller-down" }]);
  const metrics = async () => (await client.gateway.metrics()).value;
  await expect.poll(metrics).toContain('quorate_controller_up{controller_id="2"} 0');
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "degraded" });
  const beside = new QuorateClient({ url: second.baseUrl });
  await beside.accessTokens.create({ principal: "User:beside" });
  await expect
    .poll(async () => faultsOfMembers((await beside.quorum.listMembers().first()).value))
    .toEqual([
      { controllerId: 2, name: "disk-full", detail: "database or disk is full: SQLITE_FULL" },
    ]);

  rmSync(filler);
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "healthy" });
  await expect
    .poll(metrics)
    .toContain('quorate_controller_faults_total{controller_id="2",fault="disk-full"} 1');
  expect(events).toEqual(["disk-full", "fault-cleared"]);
});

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
