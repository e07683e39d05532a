/** `quorate deploy controllers` against controller processes, with a restart in place of the upload. */

import { expect, onTestFinished, test } from "vitest";
import { rollingUpdate } from "../../cli/deploy/rolling-update.ts";
import { freePorts } from "../../cli/hosts/ports.ts";
import { startProcesses } from "../../cli/hosts/processes.ts";
import { QuorateClient } from "../../src/client/quorate-client.ts";
import { liveClient } from "../client/live-client.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { testFolder } from "../security/command.ts";

const ids = [1, 2, 3];
const print = (): void => undefined;

test("a rolling update restarts each controller process once, and repairs a failed one first", async () => {
  const processes = await startProcesses({
    dataPath: testFolder(),
    controllerIds: ids,
    kafkaPorts: await freePorts(3),
    httpPorts: await freePorts(3),
  });
  onTestFinished(() => processes.close());
  const client = new QuorateClient({ url: processes.controllers[0]!.baseUrl });
  await client.cluster.create({ first_port: 9093 });
  await processes.controllers[2]!.kill();
  const updated: number[] = [];
  const update = async (id: number): Promise<void> => {
    updated.push(id);
    await processes.controllers[id - 1]!.restart();
  };
  await rollingUpdate(client, { ids, update, print, timeoutMs: 60_000 });
  expect([updated[0], ...updated.slice(1).sort()]).toEqual([3, 1, 2]);
}, 120_000);

test.each(["fails", "keeps running its old code"])(
  "a rolling update begins with a follower, and stops if that %s",
  async (outcome) => {
    const gateway = LiveGateway.formatted();
    gateway.cluster.run(60_000);
    const follower = ids.find((id) => id !== gateway.cluster.leader());
    const updated: number[] = [];
    const update = async (id: number): Promise<void> => {
      updated.push(id);
      if (outcome === "fails") gateway.kill(id);
    };
    await expect(
      rollingUpdate(liveClient(gateway).client, { ids, update, print, timeoutMs: 0 }),
    ).rejects.toThrow(
      `Controller ${follower} has not restarted and caught up after 0 s. No further controller was updated.`,
    );
    expect(updated).toEqual([follower]);
  },
);
