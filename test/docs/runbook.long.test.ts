/** The commands of docs/operating/runbook.md, after the failure that each section describes. */

import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createBroker } from "../harness/kafka/broker.ts";
import { newWorkstation } from "./workstation.ts";

type Workstation = Awaited<ReturnType<typeof newWorkstation>>;

const METADATA = "/var/lib/quorate/metadata";
const STOP = "systemctl stop quorate-controller";
const START = "systemctl start quorate-controller";

/** A stock broker on b1.example.com, with the properties of "Join brokers". */
async function startBroker({ root, kafkaPort, shell }: Workstation) {
  await shell.run("issue broker 127.0.0.31");
  const store = "listener.name.controller.ssl";
  const broker = await createBroker({
    version: "4.4.0",
    nodeId: 11,
    controllers: [1, 2, 3].map((n) => `127.0.0.1${n}:${kafkaPort}`).join(),
    clusterId: await shell.run("echo $CLUSTER_ID"),
    folder: root,
    properties: {
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
      [`${store}.keystore.type`]: "PEM",
      [`${store}.keystore.location`]: join(root, "broker.pem"),
      [`${store}.truststore.type`]: "PEM",
      [`${store}.truststore.location`]: join(root, "ca.crt"),
    },
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  mkdirSync(join(root, "127.0.0.31/var/lib"), { recursive: true });
  symlinkSync(broker.dataFolder, join(root, "127.0.0.31/var/lib/kafka"));
  return broker;
}

test("every command of the runbook repairs the failure of its section", async () => {
  const workstation = await newWorkstation();
  await workstation.runThrough("Format and start");
  const { shell } = workstation;
  const { steps, runThrough } = workstation.open("docs/operating/runbook.md");
  const repair = async (section: string, ...failure: string[]): Promise<void> => {
    for (const command of failure) await shell.run(command);
    await runThrough(section);
  };
  const loseDisk = (n: number) =>
    `on ${n} '${STOP} && rm -rf /var/lib/quorate/lost && mv ${METADATA} /var/lib/quorate/lost'`;
  const findDisk = (n: number) =>
    `on ${n} 'rm -rf ${METADATA} && mv /var/lib/quorate/lost ${METADATA} && ${START}'`;

  await repair("Replace a lost controller", loseDisk(2));
  await repair(
    "A controller runs on an old copy",
    `on 3 '${STOP} && cp -a ${METADATA} /var/lib/quorate/lost && ${START}' && healthy`,
    // A transfer ends only when the successor has acknowledged the whole log.
    "quorate token create --principal User:before && for n in 1 3 1; do quorate voter lead $n; done",
    `on 3 '${STOP}' && ${findDisk(3)}`,
  );
  await repair(
    "A change of the voters does not complete",
    `quorate voter remove 3 && on 3 '${STOP}'`,
  );
  const broker = await startBroker(workstation);
  await repair(
    "The majority is lost",
    loseDisk(2),
    loseDisk(3),
    "while quorate status; [ $? != 3 ]; do :; done",
  );
  await repair("A former voter returns", findDisk(3));
  expect(await shell.run("quorate token list")).toContain("User:before");
  await repair("All controllers are lost", loseDisk(1), loseDisk(2), loseDisk(3));
  await expect.poll(() => shell.run("quorate status")).toMatch(/^11 +active /m);
  await broker.kill();
  await repair("All addresses have changed");
  await repair(
    "A machine is retired",
    "on 4 'mkdir /etc/quorate /var/lib/quorate' && cp 127.0.0.1{1,4}/etc/systemd/system/ -rT",
  );
  // operations.long.test.ts runs the remaining sections.
  expect(steps.filter(({ section }) => !section.endsWith("on one machine"))).toEqual([]);
}, 1_800_000);
