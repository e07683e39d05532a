/** The console while stock brokers and then controllers are killed. */

import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { activate, eventRow, overflowing, texts, WAIT_MS } from "../harness/browser/browser.ts";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { SERVER_VERSIONS, TOOL_VERSION, usableVersions } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";
import { exportLog } from "../support/export-log.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();
const folder = makeTestFolder("console-brokers");
const brokers: Broker[] = [];
let quorate: Quorate;

beforeAll(async () => {
  // With early fencing, the cause would depend on the load of the machine.
  quorate = await Quorate.start({
    properties: {
      "broker.session.timeout.ms": "6000",
      "quorate.broker.disconnect.grace.ms": "0",
    },
  });
  const [version = TOOL_VERSION] = await usableVersions([TOOL_VERSION, ...SERVER_VERSIONS]);
  const { clusterId, bootstrapControllers: controllers } = quorate;
  const properties = { "broker.heartbeat.interval.ms": "500" };
  for (const nodeId of [11, 12])
    brokers.push(
      await createBroker({
        version,
        nodeId,
        clusterId,
        controllers,
        properties,
        folder: folder.path,
      }),
    );
  await Promise.all(brokers.map((broker) => broker.start().then(() => broker.waitRunning())));
  await quorate.client().topics.create({
    topic_name: "orders",
    replicas_assignments: { 0: [11, 12], 1: [12, 11], 2: [11, 12], 3: [12, 11] },
  });
});

afterAll(async () => {
  await Promise.all([...brokers.map((broker) => broker.kill()), quorate?.close()]);
  folder.remove();
});

test("a killed broker appears as an event without a reload, with the number of partitions that moved", async () => {
  const page = await browser.open(quorate.controller(1).baseUrl, { viewport: PHONE });
  await brokers[1]!.kill();
  await expect
    .poll(() => texts(page, ".sentence p"))
    .toContain(
      "broker 12 went silent and was fenced: 2 partitions got a new leader, 2 partitions changed only their ISR",
    );
  expect(await overflowing(page)).toEqual([]);
});

test("one link leads from that event to the cause of a new leader, with the basis of each step", async () => {
  const page = await browser.open(quorate.controller(1).baseUrl, { viewport: PHONE });
  await activate(eventRow(page, "went silent").getByText("orders/3"));
  expect(await texts(page, ".statement")).toEqual([
    "Broker 11 took over from broker 12, because broker 12 went silent and was fenced.",
  ]);
  expect(await texts(page, ".reason")).toEqual([
    "because broker 12 went silent and was fenced recorded",
    expect.stringMatching(
      /^because the controller received no heartbeat from it for \d+ s recorded$/,
    ),
    "because User:ANONYMOUS sent CreateTopics over HTTP recorded",
  ]);
  expect(await overflowing(page)).toEqual([]);
});

test("the first screen says why partitions are offline after the last broker has shut down", async () => {
  const page = await browser.open(quorate.controller(1).baseUrl);
  await brokers[0]!.stop();
  await page.getByText("No broker is active. 4 partitions are offline.").waitFor();
  await page.getByText("Brokers 11, 12 are fenced.").waitFor();
  await page
    .getByText("orders/0 lost its leader because broker 11 began a controlled shutdown.")
    .waitFor();
  await expectAccessible(page, "offline");
});

test("the records on the Log screen equal those of kafka-dump-log in number, order, type and offset", async () => {
  const dump = await runToolOk("DumpLogSegments", [
    "--cluster-metadata-decoder",
    "--files",
    await exportLog(quorate, folder.path),
  ]);
  const controlTypes: Record<string, string> = {
    LeaderChange: "LEADER_CHANGE",
    KRaftVersion: "KRAFT_VERSION",
    KRaftVoters: "KRAFT_VOTERS",
  };
  const dumped = [
    ...dump.matchAll(
      /^\| offset: (\d+) .*?(?:payload: \{"type":"(\w+)"|(LeaderChange|KRaft\w+))/gm,
    ),
  ].map(([, offset, type, control]) => [offset, type ?? controlTypes[control!]]);
  expect(dumped.length).toBeGreaterThan(30);
  const page = await browser.open(`${quorate.controller(1).baseUrl}/log?before=${dumped.length}`);
  await activate(page.getByRole("link", { name: "Records" }));
  const offsets = await texts(page, ".records .offset");
  // Kafka sees Quorate's own records as the NoOpRecords that carry them.
  const types = (await texts(page, ".records .type")).map((type) =>
    type.includes("_ANSWER") ? "NO_OP_RECORD" : type,
  );
  expect(offsets.map((offset, index) => [offset, types[index]]).reverse()).toEqual(dumped);
  await expectAccessible(page, "records");
});

test("after kill -9 of the active controller the page shows its successor, and the election as an event", async () => {
  const old = await quorate.active();
  const page = await browser.open(quorate.controller((old.id % 3) + 1).baseUrl);
  await old.kill();
  const leaderId = await vi.waitFor(async () => {
    const id = await quorate.activeId();
    expect(await texts(page, ".leader b")).toEqual([`Controller ${id}`]);
    return id;
  }, WAIT_MS);
  await eventRow(
    page,
    new RegExp(`controller ${leaderId} was elected in epoch \\d+: .*previous leader`),
  ).waitFor();
  await page.getByText("The loss of one more controller stops the quorum.").waitFor();
});

test("without a majority the page names the controller that responds, also after a reload, and recovers", async () => {
  const [survivor, victim] = quorate.controllers.filter(({ pid }) => pid !== null);
  const page = await browser.open(survivor!.baseUrl);
  const lost = `The majority is lost: 2 of 3 controllers are needed, and only controller ${survivor!.id} responds.`;
  await victim!.kill();
  await expect.poll(() => texts(page, ".statement")).toEqual([lost]);
  await expectAccessible(page, "no-majority");
  await page.reload();
  await page.getByText(lost).waitFor();
  await survivor!.kill();
  await page.getByText("The console cannot reach the cluster.").waitFor();
  await expectAccessible(page, "unreachable");
  await Promise.all([survivor!.restart(), victim!.restart()]);
  await page.getByText("is the active controller").waitFor();
});
