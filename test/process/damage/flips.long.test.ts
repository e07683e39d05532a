/** Single flipped bits in the files of one controller process. */

import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { lossOf } from "../../../host/storage/databases/quarantine.ts";
import { flip, LocalQuorum, othersOf } from "./local-quorum.ts";

test("a flip in a write-ahead log loses no change while the only other copy is in an unusable folder", async () => {
  const quorum = await LocalQuorum.create();
  await quorum.caughtUp();
  const leader = await quorum.leaderId();
  const [damaged = 0, behind = 0] = othersOf(leader);
  quorum.signal(behind, "SIGSTOP");
  const groups = Array.from({ length: 20 }, (_, index) => `group-${index}`);
  for (const group of groups) await quorum.put(leader, group);
  await quorum.crash();
  const database = quorum.databaseOf(damaged);
  flip(`${database}-wal`, "group-3");
  const damagedLog = readFileSync(`${database}-wal`);
  const folder = quorum.folderOf(leader);
  renameSync(folder, `${folder}-away`);
  writeFileSync(folder, "no folder");

  await quorum.start();
  expect(quorum.lines.join("\n")).toContain(`controller ${leader} exited (during the start)`);
  const copy = join(quorum.folderOf(damaged), `quarantine/controller-${damaged}.1`);
  expect(quorum.events("database-quarantined")).toMatchObject([
    { controllerId: damaged, folder: copy, detail: expect.stringContaining("write-ahead log") },
  ]);
  // The notice survives a crash during the recovery.
  await quorum.crash();
  rmSync(folder);
  renameSync(`${folder}-away`, folder);
  await quorum.start();
  await quorum.healed(damaged, "storage-lost");

  for (const group of groups) expect(await quorum.get(damaged, group)).toBe("50000");
  expect(lossOf(database)).toBeNull();
  expect(readFileSync(join(copy, `${basename(database)}-wal`)).equals(damagedLog)).toBe(true);
});

test("a flip in a row of the state reaches no client, and the controller can lead afterwards", async () => {
  const quorum = await LocalQuorum.create();
  await quorum.put(1, "g", "54321");
  await quorum.caughtUp();
  const { high_watermark: end } = (await quorum.client(1).quorum.get()).value;
  await quorum.crash();
  quorum.flipState(2, "config/%/g/%", (value) => value.indexOf("54321"));

  await quorum.start();
  expect(await quorum.get(2, "g", `?min_offset=${end - 1}`)).toBe("54321");
  await quorum.elect(2);
  expect(await quorum.get(1, "g")).toBe("54321");
  await quorum.healed(2, "state-damaged");
  expect(quorum.events("controller-aborted")).toEqual([]);
});
