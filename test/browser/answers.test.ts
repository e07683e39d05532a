/** An answer that is old, filtered or cut says so, or is complete. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { activate, eventRow, show, texts } from "../harness/browser/browser.ts";
import { LOAD_PROPERTIES } from "../harness/browser/record-load.ts";
import { SCREENS, type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const FENCED = "broker 12 went silent and was fenced";
const LISTENERS = [{ name: "PLAINTEXT", host: "kafka.example.com", port: 9092 }];

const browser = checkedBrowser();
let quorum: StartedQuorum;
let healthyOffset: number;

beforeAll(async () => {
  quorum = await startQuorum(["--demo"], {
    ...LOAD_PROPERTIES,
    ...KEEPS_LEADER,
    "auto.leader.rebalance.enable": "false",
    "broker.session.timeout.ms": 6000,
  });
  healthyOffset = await quorum.newestOffset();
});
afterAll(() => quorum?.close());

test("an idle page turns grey, says when it was loaded, and sends nothing until it is used", async () => {
  const page = await browser.open(quorum.url, {}, (opened) => opened.clock.install());
  await page.getByText("The cluster is healthy.").waitFor();
  await page.clock.fastForward("31:00");
  await expect
    .poll(() => texts(page, ".verdict p"))
    .toEqual([
      "Paused. This page does not show the current state.",
      expect.stringMatching(/^The oldest grey values were loaded at [\d :-]{19} UTC\.$/),
      expect.stringMatching(/^An idle tab sends no requests/),
    ]);
  expect(await page.textContent("main")).not.toContain("just now");
  expect(await page.locator(".now").evaluate((one) => getComputedStyle(one).filter)).toBe(
    "grayscale(1)",
  );
  await expectAccessible(page, "paused");
  await page.setViewportSize(PHONE);
  await expectAccessible(page, "paused-phone");

  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  await quorum.demo("silence", 12);
  await page.clock.runFor(60_000);
  expect(requests).toEqual([]);

  const release = Promise.withResolvers<void>();
  await page.route(/\/kafka\//, (route) => release.promise.then(() => route.continue()));
  await page.keyboard.press("Shift");
  await expect.poll(() => texts(page, ".stale .position")).toEqual(["Not live"]);
  release.resolve();
  await page.getByText("Broker 12 is fenced.").waitFor();
  await page.locator(".stale").waitFor({ state: "detached" });
});

test("an event says how many partitions it leaves out, and that its records are not filtered", async () => {
  const page = await browser.open(`${quorum.url}/log`);
  await activate(eventRow(page, FENCED).getByRole("link", { name: "and 11 more" }));
  expect(await page.textContent(".statement")).toMatch(/^19 matching differences in /);
  await show(page, "/log?topic=orders");
  await activate(page.locator(".events > li").first().getByText("Records"));
  const count = await page.locator(".opened .records > li").count();
  expect(await texts(page, ".opened .note")).toEqual([
    `This is the whole change with its ${count} records, of which the sentence above describes 6.`,
  ]);
  await expectAccessible(page, "filtered-records");
});

test("a comparison from and to the time that the Log shows for a fencing contains that fencing", async () => {
  const page = await browser.open(`${quorum.url}/log`);
  const time = await eventRow(page, FENCED).locator("time").getAttribute("title");
  await show(page, "/compare");
  for (const name of ["from", "to"]) await page.fill(`[name=${name}]`, time!);
  await page.keyboard.press("Enter");
  await page.waitForURL(/from=/);
  await expect.poll(() => texts(page, ".changes .name")).toContain("broker 12");
});

test("a link from Compare leads to its fencing, also from an earlier moment", async () => {
  const to = await quorum.newestOffset();
  const page = await browser.open(
    `${quorum.url}/compare?at=${healthyOffset}&from=${healthyOffset}&to=${to}`,
  );
  expect(await page.locator(".past-notice").count()).toBe(0);
  await activate(eventRow(page, FENCED).getByText("Show in the log"));
  expect((await texts(page, ".sentence"))[0]).toContain(FENCED);
  await show(page, `/log?at=${healthyOffset}&before=${to}`);
  await page.getByText(`Below offset ${healthyOffset + 1}.`).waitFor();
});

test("Compare and the time bar keep a fencing after many other changes of brokers", async () => {
  const { brokers } = quorum.client;
  const open = await browser.open(quorum.url);
  for (let id = 100; id < 160; id++) {
    await brokers.register({ broker_id: id, listeners: LISTENERS });
    await brokers.unregister(id);
  }
  const page = await browser.open(`${quorum.url}/compare?from=${healthyOffset}`);
  expect(await texts(page, ".events .sentence")).toEqual([FENCED]);
  for (const one of [page, open]) {
    await expect
      .poll(() => one.locator(".slider .mark.warning").allTextContents())
      .toEqual([FENCED]);
    await one.keyboard.press("[");
    const [fencing] = await quorum.client.history.ofBroker(12).all();
    await one.getByText(`The cluster as it was at offset ${fencing!.offset}`).waitFor();
  }
});

test("Why finds the last election behind more than a page of other changes", async () => {
  for (let step = 0; step < 22; step++) {
    const replicas = step % 2 === 0 ? [13, 12, 11] : [13, 11, 12];
    await quorum.client.reassignments.alter({
      data: [{ topic_name: "orders", partition_id: 3, replicas }],
    });
  }
  const page = await browser.open(quorum.url + SCREENS.why);
  await expect
    .poll(() => texts(page, ".statement"))
    .toEqual([`Broker 13 took over from broker 12, because ${FENCED}.`]);
  expect(await page.locator(".history > li").count()).toBe(20);
  expect(await texts(page, ".verdict p")).toContain(
    "Broker 12 is fenced. Start it, or if it is running, run quorate broker describe 12.",
  );
  await expectAccessible(page, "why-fenced");
  const last = await page.locator(".history > li").last().elementHandle();
  await page.getByText("Show older changes").click();
  await expect.poll(() => page.locator(".history > li").count()).toBeGreaterThan(20);
  expect(await last!.evaluate((row) => row === document.activeElement)).toBe(true);
});

test("the links of an older event and of Compare explain that change, not the latest", async () => {
  const [fencing] = await quorum.client.history.ofBroker(12).all();
  const page = await browser.open(`${quorum.url}/log?topic=orders`);
  const newestChange = async () => (await texts(page, ".history .change"))[0];
  await expectAccessible(page, "explain");
  await activate(eventRow(page, FENCED).getByRole("link", { name: "orders/3" }));
  expect(await newestChange()).toMatch(/^leader 12 → 13/);
  await show(page, `/compare?from=${healthyOffset}&to=${fencing!.offset}`);
  await activate(page.getByRole("link", { name: "orders/3" }));
  expect(await newestChange()).toMatch(/^leader 12 → 13/);
});

test("State before scrolls to the notice, and the time bar drops its text when the moment changes", async () => {
  const page = await browser.open(`${quorum.url}/`, { viewport: { width: 1280, height: 400 } });
  await page.fill("[name=moment]", "left over");
  await page.locator(".events > li").last().hover();
  expect(await page.evaluate(() => scrollY)).toBeGreaterThan(0);
  await activate(page.locator(".events > li").last().getByText("State before"));
  expect(await page.evaluate(() => scrollY)).toBe(0);
  expect(await page.inputValue("[name=moment]")).toBe("");
});

test("Why shows the command for an offline partition as code", async () => {
  const { client } = quorum;
  const { broker_epoch } = (await client.brokers.register({ broker_id: 21, listeners: LISTENERS }))
    .value;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  await client.brokers.heartbeat(21, heartbeat);
  await client.topics.create({ topic_name: "lonely", replicas_assignments: { 0: [21] } });
  await client.brokers.heartbeat(21, { ...heartbeat, want_fence: true });
  const page = await browser.open(`${quorum.url}/topics/lonely/0`);
  expect(await texts(page, ".verdict code")).toEqual(["quorate election unclean lonely 0"]);
  expect(await page.textContent("main")).not.toContain("`");
});

test("a topic named - shows only its own configs, also an empty one", async () => {
  const configs = [{ name: "leader.replication.throttled.replicas", value: "" }];
  await quorum.client.topics.create({ topic_name: "-", replication_factor: 1, configs });
  const page = await browser.open(`${quorum.url}/topics/-`);
  expect(await texts(page, ".facts dt")).toEqual([configs[0]!.name]);
  expect(await page.textContent(".history")).not.toMatch(/set to (;|$)/);
  expect(await page.textContent(".commands")).toContain("/topics/~/configs/retention.ms");
});

test("the filter for elections keeps their reasons", async () => {
  const { voters, leader_id: leader } = (await quorum.client.quorum.get()).value;
  const next = voters.find(({ replica_id: id }) => id !== leader)!.replica_id;
  await quorum.client.quorum.transferLeadership(next);
  const page = await browser.open(`${quorum.url}/log`);
  await page.getByLabel("Record types").selectOption("Controller elections");
  await page.getByText("topic - was created").waitFor({ state: "detached" });
  await expect
    .poll(async () => (await texts(page, ".sentence"))[0])
    .toMatch(
      new RegExp(`^controller ${next} was elected in epoch \\d+: the previous leader resigned$`),
    );
  expect((await texts(page, ".sentence")).filter((text) => !text.includes("was elected"))).toEqual(
    [],
  );
});
