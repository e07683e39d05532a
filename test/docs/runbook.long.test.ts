/**
 * Breaks a quorum in several ways, and runs the commands of docs/operating/recovery.md and
 * voters.md to repair it.
 */

import { expect, test } from "vitest";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { stepsOf } from "./guide-shell.ts";
import { RECOVERY_PAGE } from "./recovery-steps.ts";
import { brokerAccess, newWorkstation, startBrokers } from "./workstation.ts";

const VOTERS_PAGE = "docs/operating/voters.md";
const METADATA = "/var/lib/quorate/metadata";
const STOP = "systemctl stop quorate-controller";
const START = "systemctl start quorate-controller";

test("each self-hosted procedure repairs the failure that it describes", async () => {
  const workstation = await newWorkstation();
  await workstation.runThrough("Format and start");
  const { shell, check, runSection, runRecovery } = workstation;
  const remaining = new Map<string, string>();
  for (const page of [RECOVERY_PAGE, VOTERS_PAGE]) {
    // The numbered steps differ by case, so `runRecovery` selects them.
    for (const { section } of stepsOf(page)) if (!/^\d/.test(section)) remaining.set(section, page);
  }
  const cause = async (...failure: string[]): Promise<void> => {
    for (const command of failure) await shell.run(command);
  };
  const repair = async (section: string, ...failure: string[]): Promise<void> => {
    await cause(...failure);
    await runSection(remaining.get(section)!, section);
    remaining.delete(section);
  };
  const loseDisk = (n: number) =>
    `on ${n} '${STOP} && rm -rf /var/lib/quorate/lost && mv ${METADATA} /var/lib/quorate/lost'`;
  const findDisk = (n: number) =>
    `on ${n} 'rm -rf ${METADATA} && mv /var/lib/quorate/lost ${METADATA} && ${START}'`;

  await cause(loseDisk(3001));
  const replacement = "Replace a lost controller";
  await check(
    stepsOf(VOTERS_PAGE).filter(
      ({ section, subsection }) => section === replacement && subsection !== "On Cloudflare",
    ),
  );
  remaining.delete(replacement);
  expect(await shell.run("quorate voter list")).toContain("The quorum survives 1 failure.");

  // A controller on an old copy of its directory needs no repair, as faults.md says.
  await cause(
    `on 3002 '${STOP} && cp -a ${METADATA} /var/lib/quorate/lost && ${START}' && healthy`,
    // A transfer ends only when the successor has acknowledged the whole log.
    "quorate token create --principal User:before && for n in 3000 3002 3000; do quorate voter lead $n; done",
    `on 3002 '${STOP}' && ${findDisk(3002)}`,
  );
  expect(
    await shell.run("until on 3002 journalctl | grep storage-copied; do sleep 1; done"),
  ).toContain("had stored it up to");
  expect(await shell.run("healthy")).toContain("All controllers are intact");

  await repair("A voter change does not finish", `quorate voter remove 3002 && on 3002 '${STOP}'`);
  await shell.run("quorate backup metadata.backup");
  const [broker] = await startBrokers(
    workstation,
    [NEWEST_VERSION],
    await brokerAccess(workstation),
  );
  await cause(
    loseDisk(3001),
    loseDisk(3002),
    "until quorate status | grep 'No active controller'; do :; done",
  );
  await runRecovery("machines", [1, 3, 4, 5, 6, 7], {
    5: "1 of 3 voters were read. No broker has such a change.",
    6: "It is the leader now.",
  });
  await repair("A former voter returns", findDisk(3002));
  expect(await shell.run("quorate token list")).toContain("User:before");
  await cause(loseDisk(3000), loseDisk(3001), loseDisk(3002));
  await runRecovery("machines", [3, 4, 5, 6, 7], { 5: "0 of 3 voters were read." });
  await shell.run("fresh 3002 && quorate voter add 3002 && healthy");
  await expect.poll(() => shell.run("quorate status")).toMatch(/^11 +active /m);
  await broker?.kill();
  await repair("All addresses have changed");
  await repair("Move a controller to another machine");
  // maintenance.long.test.ts and machines.long.test.ts run these sections.
  expect([...remaining.keys()]).toEqual([
    "Change the voters on Cloudflare",
    "Change self-hosted voters",
  ]);
}, 1_800_000);
