/** The commands of docs/operating/machines.md with the installed package. The machines are folders and loopback addresses. */

import { expect, test } from "vitest";
import { newWorkstation } from "./workstation.ts";

test("every command of the guide for three machines works, and the restore brings back the state of the backup", async () => {
  const { shell, steps, runThrough } = await newWorkstation();
  await runThrough("Format and start");
  await expect(shell.run("QUORATE_TOKEN_FILE= quorate topic list")).rejects.toThrow(
    "An access token is required",
  );
  await shell.run("quorate token create --principal User:before");
  await runThrough("Back up");
  await shell.run("quorate token create --principal User:after");
  await runThrough("Restore");
  expect(steps).toEqual([]);
  const tokens = await shell.run("quorate token list");
  expect(tokens.match(/User:\w+/g)?.sort()).toEqual(["User:admin", "User:admin", "User:before"]);
  await shell.run(`each 'on $n "systemctl stop quorate-controller"'`);

  const directories = "127.0.0.1[123]/var/lib/quorate/metadata";
  expect(await shell.run("quorate verify --data 127.0.0.12/var/lib/quorate/metadata")).toMatch(
    /^2 +equal /m,
  );
  expect(
    await shell.run(`quorate migrate export ${directories} --output exported --execute`),
  ).toContain("Wrote all controllers");
  const events = await shell.run("cat 127.0.0.1?/journal");
  expect(events).not.toContain("configuration-warning");
  expect(events).toContain('"role":"resigned"');
});
