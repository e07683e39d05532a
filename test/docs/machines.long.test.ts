/**
 * The commands of docs/operating/machines.md, and the voter changes of voters.md,
 * with the installed package. The machines are folders and loopback addresses.
 */

import { expect, test } from "vitest";
import { examplesOf } from "./guide-shell.ts";
import { procedureOf } from "./procedures/procedure.ts";
import { newWorkstation } from "./workstation.ts";

test("every command of the guide for three machines works", async () => {
  const { shell, steps, runThrough } = await newWorkstation();
  await runThrough("Format and start");
  await expect(shell.run("QUORATE_TOKEN_FILE= quorate topic list")).rejects.toThrow(
    "An access token is required",
  );
  await runThrough("Replace a disk");
  // operations.long.test.ts runs the sections about one machine.
  expect(steps.filter(({ section }) => !section.endsWith("on one machine"))).toEqual([]);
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

test("the self-hosted steps add, remove, replace and move a voter", async () => {
  const { shell, runThrough, runSection } = await newWorkstation();
  await runThrough("Format and start");
  const examples = examplesOf("docs/operating/voters.md").filter(
    ({ section }) => section === "Change self-hosted voters",
  );
  expect(examples).toHaveLength(4);
  const [start, add, remove, replace] = examples;

  const principal = "User:CN=controller-3003";
  await shell.run(`sed -i -e 's/^super.users=/&${principal};/' \\
    -e 's/^quorate.voter.principals=/&3003=${principal};/' controller.template`);
  await procedureOf(shell, "machines", "Rolling upgrade").run("render");
  await runSection("docs/operating/machines.md", "Rolling upgrade");
  const configure = (host: string) =>
    shell.run(`issue controller-3003 ${host}
      sed "s/@ID@/3003/; s/@HOST@/${host}/; s/keystore.pem/controller-3003.pem/
        s#/etc/quorate#$PWD#; s#/var/lib/quorate#$PWD#" controller.template >controller.properties`);
  await configure("127.0.0.13");
  await shell.run(`${start!.command} >journal 2>&1 &`);
  for (const example of [add, remove, replace]) await shell.checkLines(example!);
  expect(await shell.run("quorate voter list")).toContain("Voters: 3000, 3002, 3003.");

  await shell.run("kill $! && wait $!");
  await configure("127.0.0.23");
  await shell.run("quorate controller controller.properties >journal 2>&1 &");
  await expect
    .poll(() => shell.run("quorate voter list"), { timeout: 120_000 })
    .toMatch(/^3003 +\w+ +127\.0\.0\.23:.* yes$/m);
});
