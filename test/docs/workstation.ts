/** The workstation of docs/operating/machines.md, with the installed package. The machines are folders and loopback addresses. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { ROOT, testFolder } from "../support/command.ts";
import { packTarball } from "../support/tarball.ts";
import { GuideShell, replaced, stepsOf } from "./guide-shell.ts";

const GUIDE = "docs/operating/machines.md";

/** The last but one digit of an address, by the first letter of the host name. `c1` and `d1` are the same machine. */
const NETWORKS: Readonly<Record<string, number>> = { c: 1, d: 2, b: 3 };

function withAddresses(text: string): string {
  return text
    .replaceAll(/([bcd])(\$?\w)\.example\.com/g, (_, name, n) => `127.0.0.${NETWORKS[name]}${n}`)
    .replaceAll("DNS:", "IP:");
}

export async function newWorkstation() {
  const root = testFolder();
  for (const id of [1, 2, 3, 4]) {
    for (const folder of ["etc/systemd/system", "var/lib", "root"])
      mkdirSync(join(root, `127.0.0.1${id}`, folder), { recursive: true });
    symlinkSync(`127.0.0.1${id}`, join(root, `127.0.0.2${id}`));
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
  /** The commands of a document that are not run yet. */
  const open = (document: string) => {
    const steps = stepsOf(document, replacements);
    /** Runs the remaining commands up to the end of a section. */
    const runThrough = async (last: string): Promise<void> => {
      const count = steps.findLastIndex(({ section }) => section === last) + 1;
      for (const { command, expected, ...step } of steps.splice(0, count)) {
        await shell.check({
          ...step,
          command: withAddresses(command),
          expected: expected && withAddresses(expected),
        });
      }
    };
    return { steps, runThrough };
  };
  return { root, kafkaPort, shell, open, ...open(GUIDE) };
}
