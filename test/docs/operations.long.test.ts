/**
 * The commands of docs/operating/machines.md, backup.md and recovery.md for a service on one
 * machine, with nginx and a stock broker.
 */

import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import WebSocket from "ws";
import { testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { packTarball } from "../support/tarball.ts";
import { GuideShell, replaced, stepsOf } from "./guide-shell.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { recoverySteps } from "./recovery-steps.ts";

const FOLDERS = [
  "usr/local/bin",
  "etc/default",
  "etc/systemd/system",
  "etc/nginx/conf.d",
  "var/backups",
];
const SOON = { interval: 500 };

/** A folder in place of the root of a machine, and a shell on it. */
async function newMachine() {
  const root = testFolder();
  for (const folder of FOLDERS) mkdirSync(join(root, folder), { recursive: true });
  const [httpPort, kafkaPort, tlsPort] = [
    await freeTriple(),
    await freeTriple(),
    await freeTriple(),
  ];
  const paths = Object.fromEntries(
    ["/usr/local", "/etc/", "/var/"].map((path) => [path, root + path]),
  );
  const replacements = {
    ...paths,
    8080: httpPort,
    9093: kafkaPort,
    8443: tlsPort,
  };
  const shell = new GuideShell(onTestFinished, {
    MACHINE: root,
    PATH: `${root}/usr/local/bin:${process.env.PATH}:/usr/sbin`,
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  });
  await shell.run(". test/docs/service-commands.sh");
  await packTarball(root);
  await shell.run(`cd ${root}`);
  const steps = new Set([
    ...stepsOf("docs/operating/machines.md", replacements).filter(({ section }) =>
      section.endsWith("on one machine"),
    ),
    ...stepsOf("docs/operating/backup.md").filter(({ section }) => section === "Back up to a file"),
  ]);
  const adaptInstalledFiles = (): void => {
    for (const name of ["quorate.service", "nginx.conf"]) {
      const path = join(root, "usr/local/lib/node_modules/quorate/ops", name);
      writeFileSync(path, replaced(readFileSync(path, "utf8"), replacements));
    }
  };
  const run = async (section: string): Promise<void> => {
    const selected = [...steps].filter((step) => step.section === section);
    expect(selected, section).not.toEqual([]);
    for (const step of selected) {
      await shell.check(step);
      steps.delete(step);
      if (step.command.includes("npm install")) adaptInstalledFiles();
    }
  };
  const recover = async (): Promise<void> => {
    for (const step of recoverySteps("service", [3, 4, 5, 6, 7], { replacements }))
      await shell.check(step);
  };
  return { root, shell, steps, tlsPort, run, recover };
}

/** Links, the event stream and a connection of a bridge, through nginx. */
async function checkProxy(
  { root, shell, tlsPort }: Awaited<ReturnType<typeof newMachine>>,
  clusterId: string,
): Promise<void> {
  const certificate = join(root, "etc/quorate/tls.crt");
  const authorization = `Bearer ${await shell.run("cat $QUORATE_TOKEN_FILE")}`;
  const curl = `curl -sN --cacert ${certificate} -H "Authorization: ${authorization}"`;
  const url = `https://localhost:${tlsPort}/kafka/v3/clusters/${clusterId}`;
  expect(await shell.run(`${curl} ${url}/topics | jq -r .metadata.self`)).toBe(`${url}/topics`);
  // One event does not fill a buffer of nginx.
  expect(
    await shell.run(
      `grep -m 1 -o orders <(${curl} -m 30 "${url}/log/feed?offset=0&type=TOPIC_RECORD") | uniq`,
    ),
  ).toBe("orders");
  const socket = new WebSocket(`wss://localhost:${tlsPort}/controllers/3001/kafka`, {
    ca: readFileSync(certificate),
    headers: { authorization },
  });
  await once(socket, "open");
  socket.terminate();
}

test("every command for a service on one machine works, and the messages and a topic that the backup lacks survive all of them", async () => {
  const machine = await newMachine();
  const { root, shell, steps, run, recover } = machine;
  await run("Run a service on one machine");
  await expect.poll(() => shell.run("journalctl"), SOON).toContain("Press Ctrl-C");
  const { broker, session, clusterId } = await startPrintedBroker(
    await shell.run("journalctl"),
    root,
  );
  await shell.run(`ln -s ${broker.dataFolder} ${root}/var/lib/kafka`);
  await run("Add a TLS proxy on one machine");
  await run("Back up to a file");
  await checkProxy(machine, clusterId);
  await session.createTopic("after-the-backup", { partitions: 1, replicationFactor: 1 });
  await expect.poll(() => session.listTopics()).toContain("after-the-backup");
  await shell.run(`BROKERS=localhost; rm -r ${root}/var/lib/quorate/single/storage`);
  await recover();
  expect(await shell.run("quorate topic list")).toContain("after-the-backup");
  await run("Move a service on one machine");
  await run("Repair a service on one machine");
  await expect.poll(() => shell.run("quorate status"), SOON).toMatch(/^3001 +\w+ +\d+ +0 /m);
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });
  expect([...steps]).toEqual([]);
  await shell.run("systemctl stop quorate");
});
