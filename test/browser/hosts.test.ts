/** An open page while its cluster is created, restarted and replaced. */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { setSilent } from "../../host/local/demo/demo.ts";
import { start } from "../../host/local/start.ts";
import { startSingleProcess } from "../../host/workerd/single-process.ts";
import { firstOfFreePorts } from "../harness/browser/started-quorum.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { checkedBrowser, expectAccessible } from "./checks.ts";

const browser = checkedBrowser();

test("a page waits for its cluster, follows a demo at the same address, and sees it restart with a cleaned log", async () => {
  const folder = makeTestFolder("console-hosts");
  const port = await firstOfFreePorts(6);
  const url = `http://127.0.0.1:${port}`;
  const empty = await startSingleProcess({
    dataPath: `${folder.path}/empty`,
    httpPort: port,
    kafkaPorts: new Map([1, 2, 3].map((id) => [id, port + 2 + id])),
  });
  let running = { close: () => empty.kill() };
  onTestFinished(() => running.close().then(folder.remove));
  const page = await browser.open(url);
  await page.getByText("There is no cluster yet").waitFor();
  await expectAccessible(page, "no-cluster");
  await new QuorateClient({ url }).cluster.create({ first_port: port + 3 });
  await page.getByText("The quorum is ready.").waitFor();
  await running.close();

  const properties = { "broker.session.timeout.ms": "60000" };
  const demo = {
    properties,
    demo: true,
    // Each controller has its own snapshots, so an election must not follow the test's snapshot.
    controllerIds: [3000],
    data: `${folder.path}/demo`,
    httpPort: port,
    kafkaPort: port + 3,
  };
  running = await start({ ...demo, processes: false }, () => {});
  await page.getByText("Partitions in 5 topics").waitFor();
  await running.close();
  expect(() => setSilent(demo.data, 12, true)).toThrow("No demo runs in");

  running = await start(
    {
      ...demo,
      processes: false,
      properties: { ...properties, "metadata.max.retention.bytes": "1" },
    },
    () => {},
  );
  await page.getByText("The cluster is healthy.").waitFor();
  await page.getByRole("link", { name: "Tour" }).click();
  await page.getByText("2 of 9 steps done").waitFor();
  await new QuorateClient({ url }).snapshots.create();

  await page.locator(".tour .done", { hasText: "Clean the log" }).waitFor();
  for (const name of ["Status", "Tour"]) await page.getByRole("link", { name }).click();
  await page.getByText("3 of 9 steps done").waitFor();
});
