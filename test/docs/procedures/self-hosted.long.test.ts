/** Procedures in prose for self-hosted controllers, mostly on the three machines of machines.md. */

import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { shellIn } from "../guide-shell.ts";
import { newWorkstation } from "../workstation.ts";
import { PATIENCE, procedureOf } from "./procedure.ts";

const TEST_TIMEOUT_MS = 1_800_000;
const REQUIRED = "quorate.http.authentication.required";

async function startMachines() {
  const workstation = await newWorkstation();
  await workstation.runThrough("Format and start");
  const { shell } = workstation;
  const urls = (await shell.run("echo $QUORATE_URL")).split(",");
  return {
    ...workstation,
    urlOf: (id: number) => urls[id - 3000]!,
    poll: (command: string) => expect.poll(() => shell.run(`${command} || true`), PATIENCE),
    async systemctl(action: "start" | "stop", ...ids: number[]): Promise<void> {
      for (const id of ids) await shell.run(`on ${id} 'systemctl ${action} quorate-controller'`);
    },
  };
}

test(
  "a stopped majority is found and started, and the quorum then moves to another certificate authority",
  async () => {
    const { shell, systemctl, urlOf, poll } = await startMachines();
    const page = procedureOf(shell, "troubleshooting", "Start a majority");
    await systemctl("stop", 3000, 3001);
    await poll(`${page.code("quorate status")} ${page.code("--url")} ${urlOf(3002)}`).toMatch(
      new RegExp(`^3000 .*${page.code("no response")}.*\n3001 .*no response`, "m"),
    );
    await systemctl("start", 3000, 3001);
    await page.poll("quorate status").toMatch(/^Leader +controller 300/m);

    const change = procedureOf(shell, "tls", "Change the authority");
    await shell.run(`mv ca.crt old.crt &&
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc \\
        -subj /${change.code("CN=")} -keyout ca.key -out ca.crt`);
    const trust = (files: string) =>
      shell.run(`cat ${files} >trusted.crt && NODE_EXTRA_CA_CERTS=$PWD/trusted.crt &&
        each 'put $n trusted.crt /etc/quorate/ca.crt'`);
    const restart = async (id: number) => {
      await systemctl("stop", id);
      await systemctl("start", id);
      expect(await shell.run("healthy")).toContain("All controllers are intact");
    };
    await trust("old.crt ca.crt");
    for (const id of [3000, 3001, 3002]) {
      await shell.run(`issue controller-${id} ${new URL(urlOf(id)).hostname} &&
        put ${id} controller-${id}.pem /etc/quorate/keystore.pem`);
      await restart(id);
    }
    await trust("ca.crt");
    await restart(3000);
    await change.poll("quorate status").toMatch(/^Leader +controller 300/m);
  },
  TEST_TIMEOUT_MS,
);

test.each([
  { kept: "old", keptId: 3001, otherIds: [3000], change: "voter replace" },
  { kept: "new", keptId: 3000, otherIds: [3001, 3002], change: "voter add" },
])(
  "of two quorums, the operator keeps the $kept one with all its changes",
  async ({ kept, keptId, otherIds, change }) => {
    const { shell, systemctl, urlOf, poll } = await startMachines();
    const makeChange = (side: string, id: number) =>
      poll(`quorate acl allow User:${side} --monitor --url ${urlOf(id)}`).toContain("DESCRIBE");
    // Stopping the other side stands in for a broken network.
    await systemctl("stop", 3000, 3001, 3002);
    await shell.run(`on 3000 "quorate recover --config $CONFIG --accept unverified --execute"`);
    await systemctl("start", 3001, 3002);
    await makeChange("old", 3001);
    await systemctl("start", 3000);
    await makeChange("new", 3000);

    const alert = procedureOf(shell, "troubleshooting", "Two controllers are active");
    await alert.poll("quorate doctor").toContain("quorum-conflict");
    const page = procedureOf(shell, "recovery", "Two quorums");
    await page.poll("status --url", urlOf(3000)).toContain("belongs to the former quorum");
    await page.poll("status --url", urlOf(3001)).toMatch(/lacks the committed offsets \d+ to \d+/);
    expect(await page.run("quorate log", urlOf(3000))).toContain("User:new");
    expect(await page.run("quorate log", urlOf(3001))).toContain("User:old");
    await page.run("export QUORATE_URL", urlOf(keptId));
    await systemctl("stop", ...otherIds);
    for (const id of otherIds) await page.run("fresh", id);
    for (const id of otherIds) await page.run(change, id);
    await shell.run("healthy");
    expect(await page.run("voter list")).toContain("Voters: 3000, 3001, 3002.");
    await expect.poll(() => shell.run("quorate status"), PATIENCE).not.toContain("conflict");
    const principals = (await shell.run("quorate acl list")).match(/User:(old|new)/g);
    expect(new Set(principals)).toEqual(new Set([`User:${kept}`]));
  },
  TEST_TIMEOUT_MS,
);

test.each([
  ["migration", "Protect the HTTP API", ""],
  ["troubleshooting", "Create a new administrator token", `${REQUIRED}=false`],
])(
  "the steps of %s.md create a token in a quorum that refuses everyone",
  async (name, heading, line) => {
    const folder = testFolder();
    const shell = await shellIn(folder);
    const { controllers, close } = await formatControllers({ folder, ids: [1, 2, 3] });
    onTestFinished(close);
    const restartWith = async (setting: string) => {
      for (const one of controllers) {
        const others = readFileSync(one.file, "utf8").replace(new RegExp(`${REQUIRED}=.*`), "");
        await one.stop();
        writeFileSync(one.file, `${others}\n${setting}\n`);
        await one.start();
      }
    };
    await shell.run(`export QUORATE_URL=${controllers[0].baseUrl}`);
    await restartWith(`${REQUIRED}=true`);
    await restartWith(line);
    await expect.poll(() => shell.run("quorate status"), PATIENCE).toMatch(/^Leader/m);
    await shell.run(
      `${procedureOf(shell, name, heading).code("--principal User:admin")} >admin.token`,
    );
    await restartWith(`${REQUIRED}=true`);
    const grant = "quorate acl allow User:bob --monitor";
    await expect
      .poll(() => shell.run(`${grant} --token-file admin.token`), PATIENCE)
      .toContain("DESCRIBE");
    await expect(shell.run(grant)).rejects.toThrow("An access token is required");
  },
);
