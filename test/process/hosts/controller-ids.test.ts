/** New clusters get the controller IDs from 3000 on, and existing clusters keep theirs. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type StartOptions, start } from "../../../host/local/start.ts";
import { testFolder } from "../../support/command.ts";
import { deploy } from "../../support/registry-deployment.ts";

async function voterIdsOf(client: QuorateClient): Promise<number[]> {
  const { voters } = (await client.quorum.get()).value;
  return voters.map(({ replica_id: id }) => id).sort();
}

async function startAndStop(options: Pick<StartOptions, "data" | "controllerIds">) {
  const quorum = await start({ httpPort: 0, kafkaPort: 0, processes: false, ...options }, () => {});
  try {
    const voterIds = await voterIdsOf(new QuorateClient({ url: quorum.baseUrl }));
    return { clusterId: quorum.clusterId, voterIds };
  } finally {
    await quorum.close();
  }
}

test.each([
  { given: undefined, voterIds: [3000, 3001, 3002] },
  // Earlier builds used these IDs by default, and did not write the file for them.
  { given: [1, 2, 3], voterIds: [1, 2, 3] },
])(
  "quorate start keeps the IDs $voterIds, even without their file",
  async ({ given, voterIds }) => {
    const data = testFolder();
    const created = await startAndStop({ data, controllerIds: given });
    expect(created.voterIds).toEqual(voterIds);
    rmSync(join(data, "controller-ids"));
    expect(await startAndStop({ data })).toEqual(created);
  },
);

test("after a redeployment with the default IDs, only new clusters get them", async () => {
  const former = await deploy({ vars: { CONTROLLER_IDS: "1,2,3" } });
  const { token } = await former.create("old");
  await former.close();

  const { url, create } = await deploy({ folder: former.folder, vars: { CONTROLLER_COUNT: "3" } });
  expect(await voterIdsOf(new QuorateClient({ url, cluster: "old", token }))).toEqual([1, 2, 3]);
  expect(await voterIdsOf((await create("new")).client)).toEqual([3000, 3001, 3002]);
});
