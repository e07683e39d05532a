/**
 * If a data folder's owner or permissions are wrong, the error names the cause and a remedy. Tests
 * can neither change their user nor mount a file system, so these replace the answers of `node:fs`.
 */

import fs, { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { prepareDirectory } from "../../../host/controller/container/prepare-directory.ts";
import { claimFolder } from "../../../host/machine/controller-host.ts";
import { lockDataFolder } from "../../../host/storage/data/data-lock.ts";
import { testFolder } from "../../support/command.ts";

const USER = process.getuid!();

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function failEveryCall(name: "accessSync" | "chmodSync", code: string): void {
  vi.spyOn(fs, name).mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
  syncBuiltinESMExports();
}

function showInEveryStatus(fields: { uid?: number; mode?: number }): void {
  const { statSync } = fs;
  vi.spyOn(fs, "statSync").mockImplementation((path, options) => {
    const stats = statSync(path, options);
    return stats && Object.assign(stats, fields);
  });
  syncBuiltinESMExports();
}

function usedFolder(mode: number, folder = testFolder()): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "notes"), "");
  chmodSync(folder, mode);
  return folder;
}

function startContainer(directory: string): Promise<void> {
  const node = ["process.roles=controller", "node.id=1", `log.dirs=${directory}`];
  const quorum = [
    "controller.listener.names=C",
    "listeners=C://:9093",
    "controller.quorum.voters=1@a:9093",
  ];
  return prepareDirectory([...node, ...quorum], {}, () => undefined);
}

test("only a command with --data recommends it for a shared folder", async () => {
  const data = usedFolder(0o777);
  await expect(lockDataFolder(data)).rejects.toThrow(
    `Other users can write to the data folder ${data}. Remove that permission with \`chmod go-w\`, or use --data for a new folder.`,
  );
  const own = usedFolder(0o777, join(data, "quorate"));
  await expect(claimFolder(data, "")).rejects.toThrow(
    `Other users can write to the data folder ${own}. Remove that permission with \`chmod go-w\`, or move the metadata directory to another folder.`,
  );
});

test("a folder that is shared on purpose, such as /tmp, is not to be made private", async () => {
  const data = usedFolder(0o1777);
  await expect(lockDataFolder(data)).rejects.toThrow(
    `Other users can write to the data folder ${data}, so use --data for a new folder.`,
  );
});

test("a file system that ignores permissions is named as the cause", async () => {
  const data = usedFolder(0o700);
  showInEveryStatus({ mode: 0o40777 });
  await expect(lockDataFolder(data)).rejects.toThrow(
    `The data folder ${data} is on a file system without permissions, such as a Windows drive under WSL or Docker. To keep its secrets private, use --data for a new folder on a Linux file system.`,
  );
  expect(readdirSync(data)).toEqual(["notes"]);
});

test("the owner is named if a folder belongs to another user", async () => {
  const data = usedFolder(0o700);
  const message = `The data folder ${data} belongs to user 4242, but this command runs as user ${USER}. Change the owner of the folder and its files, or run the command as their owner.`;
  showInEveryStatus({ uid: 4242 });
  await expect(lockDataFolder(data)).rejects.toThrow(message);
  // A volume may have another owner, as long as we can write to it.
  await startContainer(testFolder());
  failEveryCall("accessSync", "EACCES");
  await expect(startContainer(data)).rejects.toThrow(message);
});

test("a data folder may belong to root, as the mount point of a volume does", async () => {
  const data = usedFolder(0o755);
  vi.spyOn(process, "getuid").mockReturnValue(4242);
  showInEveryStatus({ uid: 0 });
  const lock = await lockDataFolder(data);
  expect(readdirSync(data)).toContain("pid");
  lock.release();
});

test("a container on a share that refuses to set permissions is told to use a volume", async () => {
  const data = testFolder();
  showInEveryStatus({ uid: 0 });
  failEveryCall("chmodSync", "EPERM");
  await expect(startContainer(data)).rejects.toThrow(
    `Cannot set the permissions of ${data}/meta.properties.new, which belongs to user 0. Change its owner. Windows folders and SMB shares do not allow that, so use a Linux file system instead, such as a named volume.`,
  );
});
