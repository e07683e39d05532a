/** Three `quorate controller` processes that reach each other on their controller listeners. */

import { expect, onTestFinished, test } from "vitest";
import { startControllers } from "../../../harness/controllers.ts";
import { QuorateClient } from "../../../src/client/quorate-client.ts";
import { testFolder } from "../../support/command.ts";

test("three controllers elect a leader, serve HTTP at a follower, and survive kill -9 of the leader", async () => {
  const ids = [0, 17, 3000];
  const quorum = await startControllers({ folder: testFolder(), ids });
  onTestFinished(quorum.close);
  const { controllers } = quorum;
  const first = new QuorateClient({ url: controllers[0].baseUrl });
  const { leader_id: leaderId } = (await first.quorum.get()).value;
  const leader = controllers.find(({ id }) => id === leaderId)!;
  const follower = controllers.find(({ id }) => id !== leaderId)!;
  const client = new QuorateClient({ url: follower.baseUrl });
  const retention = async () => (await client.clusterConfigs.get("log.retention.ms")).value.value;

  // A read that waits for records shares its connection with the change that ends its wait.
  const { offset } = await client.clusterConfigs.set({ name: "log.retention.ms", value: "1000" });
  const waiting = client.log.read({ offset: offset! + 1, waitMs: 30_000 });
  await client.clusterConfigs.set({ name: "log.retention.ms", value: "2000" });
  expect((await waiting).value.data[0]).toMatchObject({ offset: offset! + 1 });
  expect(await retention()).toBe("2000");
  const members = await client.quorum.listMembers().all();
  expect(members.map(({ controller_id }) => controller_id)).toEqual(ids);
  const { value: metrics } = await client.gateway.metrics();
  for (const id of ids) expect(metrics).toContain(`quorate_controller_up{controller_id="${id}"} 1`);

  follower.lines = [];
  await leader.stop("SIGKILL");
  await client.clusterConfigs.set({ name: "log.retention.ms", value: "3000" });
  expect((await client.quorum.get()).value.leader_id).not.toBe(leaderId);
  const peer = { peerId: leaderId, address: `127.0.0.1:${leader.port}` };
  await follower.waitFor("peer-failed", { ...peer, cause: "unreachable" });

  await leader.start();
  await follower.waitFor("peer-restored", peer);
  const restarted = new QuorateClient({ url: leader.baseUrl });
  await restarted.clusterConfigs.set({ name: "log.retention.ms", value: "4000" });
  expect(await retention()).toBe("4000");
  expect(
    follower.events("peer-failed").filter(({ cause }) => cause === "unreachable"),
  ).toHaveLength(1);
  for (const controller of controllers) expect(controller.events("controller-aborted")).toEqual([]);
});
