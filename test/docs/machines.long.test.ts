/**
 * The commands of docs/operating/machines.md with the installed package. The machines are folders
 * and loopback addresses.
 */

import { expect, test } from "vitest";
import { newWorkstation } from "./workstation.ts";

test("every command of the guide for three machines works", async () => {
  const { shell, steps, runThrough } = await newWorkstation();
  await runThrough("Format and start");
  await expect(shell.run("QUORATE_TOKEN_FILE= quorate topic list")).rejects.toThrow(
    "An access token is required",
  );
  await runThrough("Replace a disk");
  expect(steps).toEqual([]);
  await shell.run(`each 'on $n "systemctl stop quorate-controller"'`);

  const directories = "127.0.0.1[012]/var/lib/quorate/metadata";
  expect(await shell.run("quorate verify --data 127.0.0.12/var/lib/quorate/metadata")).toMatch(
    /^3002 +equal /m,
  );
  expect(
    await shell.run(`quorate migrate export ${directories} --output exported --execute`),
  ).toContain("Wrote all controllers");
  const events = await shell.run("cat 127.0.0.1?/journal");
  expect(events).not.toContain("configuration-warning");
  expect(events).toContain('"role":"resigned"');
});
