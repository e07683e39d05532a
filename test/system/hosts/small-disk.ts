/** A quorum with one controller on a real file system that can fill up or become read-only. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { faultsOfMembers } from "../../../client/sentences/faults.ts";
import { parseEvent } from "../../../host/output/log-event.ts";
import {
  processFolder,
  STORAGE_FOLDER,
} from "../../../host/storage/databases/controller-databases.ts";
import { CommandProcess } from "../../harness/controller-process.ts";
import { formatControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

export const DISK_BYTES = 8 << 20;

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
export async function startQuorum() {
  const disk = await smallDisk();
  const quorum = await formatControllers({ folder: testFolder(), ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const second = quorum.controllers[1]!;
  symlinkSync(disk.path, join(processFolder(second.directory), STORAGE_FOLDER));
  const events: string[] = [];
  const firstFault = Promise.withResolvers<string>();
  second.onLine = (line) => {
    const { event = "", fault } = parseEvent(line) ?? { fault: undefined };
    if (/^(disk-|restart-loop)/.test(event)) firstFault.resolve(event);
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
  return { disk, events, firstFault: firstFault.promise, client, faults, second: controllers[1]! };
}
