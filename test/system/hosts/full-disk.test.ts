/** The file system of a controller fills up. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { faultsOfMembers } from "../../../client/sentences/faults.ts";
import { DISK_BYTES, startQuorum } from "./small-disk.ts";

test("the gateway of a controller names its full disk, and the controller returns when space is freed", async () => {
  const { disk, events, client, faults, second } = await startQuorum();
  const filler = join(disk.path, "filler");
  expect(() => writeFileSync(filler, new Uint8Array(DISK_BYTES))).toThrow("ENOSPC");
  await expect.poll(faults).toMatchObject([{ controllerId: 2, name: "controller-down" }]);
  const metrics = async () => (await client.gateway.metrics()).value;
  await expect.poll(metrics).toContain('quorate_controller_up{controller_id="2"} 0');
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "degraded" });
  const beside = new QuorateClient({ url: second.baseUrl });
  await beside.accessTokens.create({ principal: "User:beside" });
  await expect
    .poll(async () => faultsOfMembers((await beside.quorum.listMembers().first()).value))
    .toEqual([
      { controllerId: 2, name: "disk-full", detail: "database or disk is full: SQLITE_FULL" },
    ]);

  rmSync(filler);
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "healthy" });
  await expect
    .poll(metrics)
    .toContain('quorate_controller_faults_total{controller_id="2",fault="disk-full"} 1');
  expect(events).toEqual(["disk-full", "fault-cleared"]);
});

test("a failed commit is named at once, although the gateway's calls need no RPC", async () => {
  const { disk, firstFault, faults, second } = await startQuorum();
  const beside = new QuorateClient({ url: second.baseUrl });
  // The first call makes the gateway open its socket to the object.
  for (let i = 0; i < 3; i++) await beside.quorum.listMembers().first();
  expect(() => writeFileSync(join(disk.path, "filler"), new Uint8Array(DISK_BYTES))).toThrow();
  await faults();
  expect(await firstFault).toBe("disk-full");
});
