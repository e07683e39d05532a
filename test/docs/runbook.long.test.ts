/**
 * Breaks a quorum in several ways, and runs the commands of docs/operating/recovery.md and
 * voters.md to repair it.
 */

import { expect, test } from "vitest";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { COLLECTION, stepsOf } from "./guide-shell.ts";
import { brokerAccess, newWorkstation, startBrokers } from "./workstation.ts";

const PAGES = ["docs/operating/recovery.md", "docs/operating/voters.md"];
const METADATA = "/var/lib/quorate/metadata";
const STOP = "systemctl stop quorate-controller";
const START = "systemctl start quorate-controller";

test("each self-hosted procedure repairs the failure that it describes", async () => {
  const workstation = await newWorkstation();
  await workstation.runThrough("Format and start");
  const { shell } = workstation;
  const remaining = new Map(
    PAGES.flatMap((page) => stepsOf(page).map(({ section }) => [section, page])),
  );
  const repair = async (section: string, ...failure: string[]): Promise<void> => {
    for (const command of failure) await shell.run(command);
    await workstation.runSection(remaining.get(section)!, section);
    remaining.delete(section);
  };
  const loseDisk = (n: number) =>
    `on ${n} '${STOP} && rm -rf /var/lib/quorate/lost && mv ${METADATA} /var/lib/quorate/lost'`;
  const findDisk = (n: number) =>
    `on ${n} 'rm -rf ${METADATA} && mv /var/lib/quorate/lost ${METADATA} && ${START}'`;

  await repair("Set up the shell");
  await repair("Replace a lost controller", loseDisk(3001));
  await repair(
    "A controller runs on an old copy",
    `on 3002 '${STOP} && cp -a ${METADATA} /var/lib/quorate/lost && ${START}' && healthy`,
    // A transfer ends only when the successor has acknowledged the whole log.
    "quorate token create --principal User:before && for n in 3000 3002 3000; do quorate voter lead $n; done",
    `on 3002 '${STOP}' && ${findDisk(3002)}`,
  );
  await repair("A voter change does not finish", `quorate voter remove 3002 && on 3002 '${STOP}'`);
  await shell.run("quorate backup metadata.backup");
  const [broker] = await startBrokers(
    workstation,
    [NEWEST_VERSION],
    await brokerAccess(workstation),
  );
  const recover = async (section: string, ...failure: string[]): Promise<void> => {
    for (const command of failure) await shell.run(command);
    await workstation.runSection(...COLLECTION);
    await repair(section);
  };
  await recover(
    "The majority is lost",
    loseDisk(3001),
    loseDisk(3002),
    "until quorate status | grep 'No active controller'; do :; done",
  );
  await recover("A former voter returns", findDisk(3002));
  expect(await shell.run("quorate token list")).toContain("User:before");
  await recover("All controllers are lost", loseDisk(3000), loseDisk(3001), loseDisk(3002));
  await expect.poll(() => shell.run("quorate status")).toMatch(/^11 +active /m);
  await broker?.kill();
  await repair("All addresses have changed");
  await repair("Move a controller to another machine");
  // Other tests run these sections, on the hosts that they describe.
  expect([...remaining.keys()].filter((section) => !/^\d/.test(section))).toEqual([
    "Recover a service on one machine",
    "Recover containers or pods",
    "Recover under npm start",
    "Replace a controller",
    "Grow from one controller to three",
    "Add, move or remove a controller",
    "Change the voters",
  ]);
}, 1_800_000);
