/** Former voters return with their disks, node ids and addresses after `quorate recover`. */

import { expect, onTestFinished, test } from "vitest";
import { type HostedController, startControllers } from "../../../harness/controllers.ts";
import { QuorateClient } from "../../../src/client/quorate-client.ts";
import { testFolder } from "../../support/command.ts";
import { loseDisks, rejoin, returnWithLostDisk, runQuorate } from "../../support/recovery.ts";

type Three = readonly [HostedController, HostedController, HostedController];

const PERMANENT = 78;
const FORMER = "belongs to a quorum that a recovery or a restore has replaced";

const clientOf = ({ baseUrl: url }: HostedController) => new QuorateClient({ url });

async function leadership(controller: HostedController) {
  const { leader_id, leader_epoch, voters, observers } = (await clientOf(controller).quorum.get())
    .value;
  return { leader_id, leader_epoch, voters: voters.map((one) => one.directory_id), observers };
}

test.each([
  {
    kind: "dynamic",
    isStatic: false,
    args: ["--override", "controller.quorum.auto.join.enable=true"],
  },
  { kind: "static", isStatic: true, args: [] },
])(
  "the former majority of a $kind quorum stops for good and changes nothing, also at a voter that was added later",
  async ({ isStatic, args }) => {
    const quorum = await startControllers({ folder: testFolder(), ids: [1, 2, 3], isStatic });
    onTestFinished(quorum.close);
    const [first, second, third] = quorum.controllers as Three;
    await clientOf(first).quorum.get();
    await expect
      .poll(async () => (await runQuorate("verify", "--url", first.baseUrl)).status, {
        timeout: 120_000,
      })
      .toBe(0);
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
    const statuses = await Promise.all(
      [second, third].map((one) => returnWithLostDisk(one, ...args)),
    );
    expect(statuses).toEqual([PERMANENT, PERMANENT]);
    expect(await leadership(first)).toEqual({ ...recovered, observers: [] });
    expect(await runQuorate("recover", "--config", third.file, "--execute")).toEqual(refusal);

    // Controller 2 was formatted without the origin of the quorum, and then restarts alone.
    await rejoin(second, quorum, first);
    await Promise.all([first.stop(), second.stop()]);
    await expect(third.start()).rejects.toThrow(FORMER);
    await second.start();
    expect(await returnWithLostDisk(third, ...args)).toBe(PERMANENT);
    expect(third.events("peer-failed")).toContainEqual(
      expect.objectContaining({ peerId: 2, cause: "newer-quorum" }),
    );
    expect(third.events("role-changed").filter(({ epoch }) => Number(epoch) >= 1000)).toEqual([]);
  },
  600_000,
);
