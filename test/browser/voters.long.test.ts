/** An open page while a controller joins a quorum on machines. */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { METADATA_TOPIC_ID } from "../../src/base/uuid.ts";
import { activate, eventRow, texts } from "../harness/browser/browser.ts";
import { formatControllers, startControllers } from "../harness/controllers.ts";
import { testFolder } from "../support/command.ts";
import { checkedBrowser, expectAccessible } from "./checks.ts";

const browser = checkedBrowser();
const VOTERS = "[aria-label=Controllers] [data-label=Controller]";

test("the page shows the progress of joining nodes, the change of the voters, and the voters before it", async () => {
  const folder = testFolder();
  const { clusterId, bootstrap, controllers, close } = await startControllers({ folder });
  onTestFinished(close);
  const joining = await formatControllers({
    folder,
    ids: [2, 3],
    properties: { "controller.quorum.bootstrap.servers": bootstrap },
    format: { clusterId, noInitialControllers: true },
  });
  onTestFinished(joining.close);
  for (const controller of joining.controllers) await controller.start();
  const [{ baseUrl: url, port }] = controllers;
  const client = new QuorateClient({ url });
  const add = (id: number) =>
    expect.poll(() => client.quorum.addVoter({ controller_id: id })).toBeDefined();
  await add(2);

  // A real controller catches up too fast for a page to show it.
  const connection = await KafkaClient.open(port);
  onTestFinished(() => connection.close());
  const page = await browser.open(url);
  const joiningTexts = async () => {
    const { leader_epoch: currentLeaderEpoch } = (await client.quorum.get()).value;
    const partitions = [{ partition: 0, currentLeaderEpoch, fetchOffset: 3n, lastFetchedEpoch: 1 }];
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
    await connection.call("fetch", { replicaState: { replicaId: 4 }, topics });
    return texts(page, ".joining li");
  };
  await expect
    .poll(joiningTexts)
    .toEqual([
      "Controller 3 has caught up, but is not a voter yet.",
      expect.stringMatching(/^Node 4 is catching up: offset 3 of \d+ \(\d+ %\)\.$/),
    ]);
  await expectAccessible(page, "joining");

  await add(3);
  const row = eventRow(page, "controller 3 became a voter: the voters are now 1, 2, 3");
  await activate(row.getByText("State before"));
  await expect.poll(() => texts(page, VOTERS)).toEqual(["controller 1", "controller 2"]);
});
