/** A cluster with brokers and messages loses its controllers, and continues from a backup. */

import { expect, test } from "vitest";
import { isLongRun } from "../../layers.ts";
import { ExampleFleet } from "../../support/example-fleet.ts";
import { printedSteps } from "../../support/recovery.ts";
import { replaceableCluster } from "../../support/replaceable-cluster.ts";

const PATIENCE = { timeout: 120_000, interval: 200 };
const IDS = [101, 102, 103];

test.for(isLongRun() ? [101, 103] : [101])(
  "the steps of a recovery keep all messages if example broker %i has been down since the backup",
  async (staleId, context) => {
    const { url, token, backUp, restore } = await replaceableCluster({});
    const fleet = await ExampleFleet.create(context, url, token!);
    const others = IDS.filter((id) => id !== staleId);
    async function write(count: number): Promise<void> {
      for (let n = 0; n < count; n++)
        await expect.poll(() => fleet.write(102, n % 3), PATIENCE).toBe(true);
    }
    await write(10);
    const file = await backUp();
    await fleet.stop(staleId, "SIGTERM");
    await write(90);
    for (const id of others) await fleet.stop(id, "SIGKILL");

    const plan = await restore(file, "recover");
    for (const id of others) await fleet.start(id);
    for (const line of printedSteps(plan, staleId)) await fleet.shell(`quorate ${line}`);
    await fleet.start(staleId);
    expect(await fleet.verify(IDS)).toBe(100);
  },
);
