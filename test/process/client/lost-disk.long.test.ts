/** The brokers of examples/broker under Miniflare, when the last one in sync loses its disk. */

import { test } from "vitest";
import { deploy } from "../../harness/deployment/deployment.ts";
import { ExampleFleet } from "../../support/example-fleet.ts";

test("the messages of the followers survive the loss of the leader's disk, twice", async (context) => {
  const deployment = await deploy({ controllerCount: 3 });
  context.onTestFinished(deployment.close);
  const fleet = await ExampleFleet.create(
    context,
    deployment.url,
    await deployment.createCluster(),
    1,
  );
  const states = async () =>
    (await fleet.client.partitions.list("orders").all()).map(
      ({ candidates = [], disk_problems = [] }) =>
        `${candidates.filter((one) => one.is_active).length} active, ${disk_problems.map((one) => one.problem)}`,
    );
  for (const order of [
    [101, 102, 103],
    [103, 102, 101],
  ]) {
    await fleet.untilIsr([101, 102, 103]);
    fleet.startWriting();
    await fleet.untilWritten();
    await fleet.stop(102, "SIGTERM");
    await fleet.untilWritten();
    await fleet.stopWriting();
    await fleet.stop(103, "SIGTERM");
    await fleet.writeLosable(101);
    await fleet.stop(101, "SIGKILL");
    fleet.wipe(101);
    await deployment.abortObject((await fleet.client.quorum.get()).value.leader_id);
    for (const id of order) await fleet.start(id);
    await context.expect
      .poll(states, { timeout: 120_000 })
      .toEqual(Array(3).fill("3 active, emptied"));
    // These brokers report no offsets.
    await fleet.shell("quorate election unclean --accept unproven-leader --yes");
    context.expect(await fleet.verify([101, 102, 103])).toBeGreaterThan(0);
  }
}, 600_000);
