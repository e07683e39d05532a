/** `quorate deploy controllers` against whole controllers, with a restart in place of the upload. */

import { expect, test } from "vitest";
import { rollingUpdate } from "../../../cli/deploy/rolling-update.ts";
import { liveClient } from "../client/live-client.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";

const deploymentId = 1_800_000_000_000;

/** `outcome` is what happens to each updated controller. */
function deployment(outcome: string) {
  const gateway = LiveGateway.formatted();
  const { cluster } = gateway;
  const leader = cluster.leader();
  const updated: number[] = [];
  const update = async (id: number): Promise<void> => {
    updated.push(id);
    gateway.kill(id);
    if (outcome !== "fails") gateway.revive(id);
    const properties = {
      "quorate.http.authentication.required": "false",
      "quorate.deployment.id": `${deploymentId}`,
    };
    if (outcome === "runs the new code") cluster.start(id, properties);
    cluster.run(10_000);
  };
  cluster.run(1000);
  const options = { ids: cluster.ids, deploymentId, update, print: () => undefined, timeoutMs: 0 };
  const [first = 0, second = 0] = cluster.ids.filter((id) => id !== leader);
  return {
    gateway,
    leader,
    first,
    second,
    updated,
    run: () => rollingUpdate(liveClient(gateway).client, options),
  };
}

test("a rolling update repairs a failed controller first, and updates the leader last", async () => {
  const { gateway, leader, first, second, updated, run } = deployment("runs the new code");
  gateway.kill(second);
  await run();
  expect(updated).toEqual([second, first, leader]);
});

test.each(["fails", "restarts with its old code"])(
  "a rolling update stops after a controller that %s",
  async (outcome) => {
    const { first, updated, run } = deployment(outcome);
    await expect(run()).rejects.toThrow(
      `Controller ${first} has not restarted and caught up after 0 s. No further controller was updated.`,
    );
    expect(updated).toEqual([first]);
  },
);
