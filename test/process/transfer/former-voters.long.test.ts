/**
 * Controllers from before and from after a recovery or a restore run together, with the same node
 * ids and addresses.
 */

import { renameSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { call } from "../../../host/network/dialer/handshake.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { type HostedController, startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { loseDisks, rejoin, returnWithLostDisk, runQuorate } from "../../support/recovery.ts";

type Three = readonly [HostedController, HostedController, HostedController];

const PATIENTLY = { timeout: 120_000, interval: 250 };

const clientOf = ({ baseUrl: url }: HostedController) => new QuorateClient({ url });

async function leadership(controller: HostedController) {
  const { leader_id, leader_epoch, voters, observers } = (await clientOf(controller).quorum.get())
    .value;
  return { leader_id, leader_epoch, voters: voters.map((one) => one.directory_id), observers };
}

function setQuota(controller: HostedController, user: string) {
  const quotas = [{ name: "producer_byte_rate", value: 1024 }] as const;
  const alter = () => clientOf(controller).quotas.alter({ entity: { user }, quotas });
  return vi.waitFor(alter, PATIENTLY);
}

async function usersOf(controller: HostedController) {
  const quotas = await vi.waitFor(() => clientOf(controller).quotas.list().all(), PATIENTLY);
  return quotas.map(({ entity }) => entity.user).sort();
}

/**
 * Waits until the status at the gateway of a controller has this health, and a line that matches.
 */
async function expectStatus(controller: HostedController, health: string, line: RegExp) {
  await expect
    .poll(() => readStatus(clientOf(controller)), PATIENTLY)
    .toMatchObject({ health, lines: expect.arrayContaining([expect.stringMatching(line)]) });
}

/** Three voters, each of which has the quota of "before". */
async function startQuorum(isStatic = false) {
  const quorum = await startControllers({ folder: testFolder(), ids: [1, 2, 3], isStatic });
  onTestFinished(quorum.close);
  const [first, second, third] = quorum.controllers as Three;
  await setQuota(first, "before");
  await expect
    .poll(async () => (await runQuorate("verify", "--url", first.baseUrl)).status, PATIENTLY)
    .toBe(0);
  return { quorum, first, second, third };
}

test.each([
  {
    kind: "dynamic",
    isStatic: false,
    args: ["--override", "controller.quorum.auto.join.enable=true"],
  },
  { kind: "static", isStatic: true, args: [] },
])(
  "the former majority of a $kind quorum elects no leader after its return and changes nothing, also at a voter that was added later",
  async ({ isStatic, args }) => {
    const { quorum, first, second, third } = await startQuorum(isStatic);
    const recover = ["recover", "--config", first.file, "--accept", "unverified", "--execute"];
    const refusal = {
      status: 1,
      output: expect.stringMatching(/^The quorum works: controller \d/),
    };
    expect(await runQuorate(...recover)).toEqual(refusal);

    await loseDisks(second, third);
    expect(await runQuorate(...recover)).toEqual({
      status: 0,
      output: expect.stringContaining("Wrote controller 1"),
    });
    const recovered = await leadership(first);
    for (const one of [second, third]) await returnWithLostDisk(one, ...args);
    for (const { id } of [second, third])
      await expectStatus(
        second,
        "unavailable",
        new RegExp(`^Controller ${id} does not stand for election: quorum-replaced`),
      );
    await Promise.all([second.stop(), third.stop()]);
    expect(await leadership(first)).toEqual({ ...recovered, observers: [] });
    expect(await runQuorate("recover", "--config", third.file, "--execute")).toEqual(refusal);

    // Controller 2 was formatted without the origin of the quorum, and then restarts alone.
    await rejoin(second, quorum, first);
    await Promise.all([first.stop(), second.stop()]);
    await second.start();
    await returnWithLostDisk(third, ...args);
    await third.waitFor("peer-failed", { peerId: 2, cause: "newer-quorum" });
    expect(third.events("role-changed").filter(({ epoch }) => Number(epoch) >= 1000)).toEqual([]);
  },
  600_000,
);

test("one voter that is restored from a backup stops neither the majority nor a broker, and can be replaced", async () => {
  const { quorum, first, second, third } = await startQuorum();
  const backup = join(testFolder(), "backup");
  const output = join(testFolder(), "restored");
  expect(await runQuorate("backup", backup, "--url", first.baseUrl)).toMatchObject({ status: 0 });
  const restore = [
    "restore",
    backup,
    "--output",
    output,
    "--accept",
    "unverified,source-running",
    "--execute",
  ];
  expect(await runQuorate(...restore)).toMatchObject({ status: 0 });
  await setQuota(first, "after-backup");
  await first.stop();
  rmSync(first.directory, { recursive: true });
  renameSync(join(output, "controller-1"), first.directory);
  await first.start();

  await expectStatus(
    second,
    "critical",
    /quorum-conflict.*controller 1 .* has never had a leader, and lacks the committed offsets/,
  );
  await expectStatus(
    first,
    "unavailable",
    /quorum-conflict.*controller 2 belongs to the former quorum/,
  );
  const socket = connect(first.port, "127.0.0.1");
  const fetched = await call(socket, "fetch", 17, { replicaState: { replicaId: 11 } }).finally(() =>
    socket.destroy(),
  );
  expect(fetched.errorCode).toBe(ErrorCode.BROKER_NOT_AVAILABLE);
  await Promise.all([second.stop(), third.stop()]);
  await Promise.all([second.start(), third.start()]);
  await setQuota(second, "during");

  await first.stop();
  await rejoin(first, quorum, second, "replace");
  await expectStatus(first, "healthy", /^Leader/);
  expect(await usersOf(first)).toEqual(["after-backup", "before", "during"]);
}, 600_000);

test.each(["former", "new"])(
  "a working majority and a recovered voter both commit and report the conflict, until the operator keeps the %s quorum",
  async (kept) => {
    const { quorum, first, second, third } = await startQuorum();
    // As in a partition, the command reaches no other voter.
    await quorum.close();
    const recover = ["recover", "--config", first.file, "--accept", "unverified", "--execute"];
    expect(await runQuorate(...recover)).toMatchObject({ status: 0 });
    await Promise.all([second.start(), third.start()]);
    await setQuota(second, "former");
    await first.start();
    await setQuota(first, "new");

    await expectStatus(
      first,
      "critical",
      /quorum-conflict.*controller 3 belongs to the former quorum/,
    );
    await expectStatus(
      second,
      "critical",
      /quorum-conflict.*has elected a leader, and lacks the committed offsets \d+ to \d+/,
    );
    await setQuota(second, "former-later");
    await setQuota(first, "new-later");

    if (kept === "former") {
      await first.stop();
      await rejoin(first, quorum, second, "replace");
    } else {
      await Promise.all([second.stop(), third.stop()]);
      await rejoin(second, quorum, first);
    }
    await expectStatus(first, "healthy", /^Leader/);
    expect(await usersOf(first)).toEqual(["before", kept, `${kept}-later`]);
  },
  600_000,
);
