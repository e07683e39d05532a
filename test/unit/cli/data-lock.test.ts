/** Only one process writes to a data folder, and only the workerd of a dead host is killed. */

import { type StdioOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeControllerIds } from "../../../host/storage/data/controller-ids.ts";
import {
  isHostRunning,
  lockDataFolder,
  lockForHost,
  requireStopped,
  whileLocked,
} from "../../../host/storage/data/data-lock.ts";
import { isLocked, tryLock } from "../../../host/storage/data/kernel-lock.ts";
import { identityOf } from "../../../host/storage/data/running-processes.ts";
import {
  launchedDirectory,
  processFolder,
} from "../../../host/storage/databases/controller-databases.ts";
import { testFolder } from "../../support/command.ts";

/** Starts a process with the command line of a workerd in `folder`. */
async function startWorkerd(folder: string, ...inherited: number[]) {
  const config = join(folder, "config.capnp");
  const command = ["workerd", "serve", "--control-fd=3", "--experimental", config, "config"];
  const stdio: StdioOptions = ["pipe", "pipe", "ignore", ...inherited];
  const child = spawn("sh", ["-c", "echo; read line", ...command], { stdio });
  onTestFinished(() => void child.kill());
  await once(child.stdout!, "data");
  return { pid: child.pid!, isRunning: () => identityOf(child.pid!) !== null, child };
}

/** The process ID in this file now belongs to a process that started at another time. */
function leavePidFile(folder: string): void {
  writeFileSync(join(folder, "pid"), `${process.pid} 1`);
}

const HOSTS = [
  ["a data folder", (folder: string) => lockDataFolder(folder, "Advice.")],
  ["a metadata directory", (folder: string) => lockForHost(folder, processFolder(folder), "")],
] as const;

test.each(HOSTS)(
  "the host of %s keeps others out, and keeps its workerd",
  async (_, lockAsHost) => {
    const folder = testFolder();
    const lock = await lockAsHost(folder);
    onTestFinished(lock.release);
    const workerd = await startWorkerd(folder);
    const inUse = `Data folder ${folder} is in use by process ${process.pid}.`;
    await expect(lockAsHost(folder)).rejects.toThrow(inUse);
    await expect(whileLocked(folder, "", () => expect.unreachable())).rejects.toThrow(inUse);
    expect(() => requireStopped(folder)).toThrow(inUse);
    expect([workerd.isRunning(), isHostRunning(folder)]).toEqual([true, true]);
  },
);

test.each(HOSTS)("%s is free again once its host has released it", async (_, lockAsHost) => {
  const folder = testFolder();
  const pidFiles = [folder, processFolder(folder)].map((one) => join(one, "pid"));
  for (const release of ["release", Symbol.dispose] as const) {
    (await lockAsHost(folder))[release]();
    expect([isLocked(folder), pidFiles.filter(existsSync)]).toEqual([false, []]);
  }
});

test("a start kills the workerd of a crashed host, but not that of a similar folder", async () => {
  const [data, link] = [join(testFolder(), "data"), join(testFolder(), "link")];
  mkdirSync(data);
  symlinkSync(data, link);
  leavePidFile(data);
  const [left, other] = [await startWorkerd(data), await startWorkerd(`${data}-2`)];
  const lock = await lockDataFolder(link);
  onTestFinished(lock.release);
  expect([lock.hasEndedProcesses, left.isRunning(), other.isRunning()]).toEqual([
    true,
    false,
    true,
  ]);
});

test("a workerd in a folder without a pid file is not killed, and counts as running", async () => {
  const data = testFolder();
  const workerd = await startWorkerd(data);
  await whileLocked(data, "", () => undefined);
  expect(() => requireStopped(data)).toThrow(`is in use by process ${workerd.pid}.`);
});

test("a workerd that has inherited the lock keeps the folder locked without its host", async () => {
  const data = testFolder();
  const lock = await lockDataFolder(data);
  const { child } = await startWorkerd(data, lock.descriptor!);
  lock.release();
  expect([isLocked(data), tryLock(data)]).toEqual([true, null]);
  child.kill();
  await once(child, "exit");
  expect(isLocked(data)).toBe(false);
});

test("a start waits for a command that holds the lock for a moment", async () => {
  const data = testFolder();
  const command = Promise.withResolvers<void>();
  const running = whileLocked(data, "", () => command.promise);
  const starting = lockDataFolder(data);
  await new Promise(setImmediate);
  expect([isLocked(data), existsSync(join(data, "pid"))]).toEqual([true, false]);
  command.resolve();
  await running;
  onTestFinished((await starting).release);
  expect(isHostRunning(data)).toBe(true);
});

test("a command or a start that fails releases the lock", async () => {
  const folder = testFolder();
  await expect(whileLocked(folder, "", () => Promise.reject(new Error("no")))).rejects.toThrow(
    "no",
  );
  expect(isLocked(folder)).toBe(false);
  writeFileSync(join(folder, "file"), "");
  await expect(lockForHost(folder, join(folder, "file", "own"), "")).rejects.toThrow("ENOTDIR");
  expect(isLocked(folder)).toBe(false);
});

test("a host runs only where there is a pid file and a lock that is not Apache's", () => {
  const folder = testFolder();
  const isRunningIfLocked = () => {
    const lock = tryLock(folder)!;
    const isRunning = isHostRunning(folder);
    lock.release();
    return isRunning;
  };
  expect(isRunningIfLocked()).toBe(false);
  // A host in another container has a process ID that means nothing here.
  leavePidFile(folder);
  expect([isHostRunning(folder), isRunningIfLocked()]).toEqual([false, true]);
  mkdirSync(join(folder, "__cluster_metadata-0"));
  writeFileSync(join(folder, "__cluster_metadata-0", "00000000000000000000.log"), "records");
  expect(isRunningIfLocked()).toBe(false);
});

test("a folder is in use while a controller runs in it whose launcher was killed", async () => {
  const data = testFolder();
  const directory = launchedDirectory(data, 2);
  mkdirSync(directory, { recursive: true });
  writeControllerIds(data, [1, 2, 3]);
  requireStopped(data);
  onTestFinished((await lockForHost(directory, processFolder(directory), "")).release);
  expect(() => requireStopped(data)).toThrow(`Data folder ${data} is in use`);
});

test("a folder becomes private, unless it has other files, and then others must not write to it", async () => {
  const [dedicated, home] = [testFolder(), testFolder()];
  const modeAfterLock = async (folder: string, mode: number) => {
    chmodSync(folder, mode);
    (await lockDataFolder(folder)).release();
    return statSync(folder).mode & 0o777;
  };
  expect(await modeAfterLock(dedicated, 0o777)).toBe(0o700);
  writeFileSync(join(home, "notes"), "");
  writeFileSync(join(home, "bootstrap-token"), "", { mode: 0o644 });
  expect(await modeAfterLock(home, 0o755)).toBe(0o755);
  expect(statSync(join(home, "bootstrap-token")).mode & 0o777).toBe(0o600);
  for (const mode of [0o775, 0o757])
    await expect(modeAfterLock(home, mode)).rejects.toThrow("Other users can write");
});
