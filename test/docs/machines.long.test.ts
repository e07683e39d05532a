/** The commands of docs/operating/machines.md with the installed package. The machines are folders and loopback addresses. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../cli/hosts/ports.ts";
import { ROOT, testFolder } from "../support/command.ts";
import { packTarball } from "../support/tarball.ts";
import { GuideShell, replaced, stepsOf } from "./guide-shell.ts";

const GUIDE = "docs/operating/machines.md";

function withAddresses(text: string): string {
  return text.replaceAll(/c(\$?\w)\.example\.com/g, "127.0.0.1$1").replaceAll("DNS:", "IP:");
}

async function newWorkstation() {
  const root = testFolder();
  for (const id of [1, 2, 3]) {
    for (const folder of ["etc/systemd/system", "var/lib", "root"])
      mkdirSync(join(root, `127.0.0.1${id}`, folder), { recursive: true });
  }
  const [kafkaPort = 0, httpPort = 0] = await freePorts(2);
  const replacements = { "/usr/local": `${root}/usr/local`, 9093: kafkaPort, 8443: httpPort };
  const [, template = ""] =
    /^```properties\n(.*?)^```/ms.exec(readFileSync(join(ROOT, GUIDE), "utf8")) ?? [];
  writeFileSync(join(root, "controller.template"), withAddresses(replaced(template, replacements)));
  await packTarball(root);
  const shell = new GuideShell(onTestFinished, {
    MACHINES: root,
    PATH: `${root}/usr/local/bin:${process.env.PATH}`,
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  });
  await shell.run(`. test/docs/machine-commands.sh; cd ${root}`);
  const steps = stepsOf(GUIDE, replacements);
  /** Runs the remaining commands up to the end of a section. */
  const runThrough = async (last: string): Promise<void> => {
    const count = steps.findLastIndex(({ section }) => section === last) + 1;
    for (const step of steps.splice(0, count))
      await shell.check({ ...step, command: withAddresses(step.command) });
  };
  return { shell, steps, runThrough };
}

test("every command of the guide for three machines works, and the restore brings back the state of the backup", async () => {
  const { shell, steps, runThrough } = await newWorkstation();
  await runThrough("Format and start");
  await expect(shell.run("QUORATE_TOKEN_FILE= quorate topics")).rejects.toThrow(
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

  const directories = "127.0.0.1?/var/lib/quorate/metadata";
  expect(await shell.run("quorate verify --data 127.0.0.12/var/lib/quorate/metadata")).toMatch(
    /^2 +equal /m,
  );
  expect(await shell.run(`quorate export ${directories} --output exported --execute`)).toContain(
    "Wrote all controllers",
  );
  const events = await shell.run("cat 127.0.0.1?/journal");
  expect(events).not.toContain("configuration-warning");
  expect(events).toContain('"role":"resigned"');
});
