/** The screens on the demo cluster, after broker 12 has gone silent. */

import { exec } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { dereferenced, exampleOf, operationsOf } from "../../console/reference/openapi.ts";
import {
  activate,
  eventRow,
  loaded,
  overflowing,
  show,
  tabTo,
  texts,
  WAIT_MS,
} from "../harness/browser/browser.ts";
import { LOAD_PROPERTIES } from "../harness/browser/record-load.ts";
import { SCREENS, type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();
const shell = promisify(exec);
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
  await quorum.demo("silence", 12);
});
afterAll(() => quorum?.close());

test("the address that quorate start prints shows the active controller and the fenced broker, also on a phone", async () => {
  const page = await browser.open(quorum.url, { viewport: PHONE });
  await vi.waitFor(async () => {
    const [election] = await quorum.client.quorum.listElections().all();
    const since = new Date(election!.timestamp_ms).toISOString().slice(0, 19).replace("T", " ");
    expect(await texts(page, ".verdict p")).toEqual([
      "Broker 12 is fenced. 19 partitions are at min ISR.",
      "19 partitions are under-replicated.",
      `Controller ${election!.leader_id} is the active controller in epoch ${election!.leader_epoch}, since ${since} UTC.`,
    ]);
  }, WAIT_MS);
  expect((await eventRow(page, "went silent").boundingBox())!.y).toBeLessThan(PHONE.height);
});

test("the tiles are equally wide, and an older event shows its links only when it is in use", async () => {
  const page = await browser.open(quorum.url, { viewport: { width: 1280, height: 900 } });
  const widths = await page
    .locator(".tiles a")
    .evaluateAll((tiles) => tiles.map((tile) => Math.round(tile.getBoundingClientRect().width)));
  expect(widths).toEqual(Array(7).fill(widths[0]));
  const actions = page.locator(".events .actions").last();
  const opacity = () => actions.evaluate((one) => getComputedStyle(one).opacity);
  expect(await opacity()).toBe("0");
  await actions.getByText("Records").focus();
  expect(await opacity()).toBe("1");
});

test("the script is smaller than 80 KB, is loaded once, and the policy blocks inline scripts", async () => {
  const page = await browser.open(quorum.url);
  const scriptBytes = () =>
    page.evaluate(() =>
      (performance.getEntriesByType("resource") as PerformanceResourceTiming[])
        .filter(({ name }) => name.endsWith(".js"))
        .map((one) => one.transferSize),
    );
  expect(await scriptBytes()).toEqual([expect.toSatisfy((bytes) => bytes > 0 && bytes < 80_000)]);
  await page.goto("/log");
  expect(await scriptBytes()).toEqual([0]);
  await page.evaluate(() => {
    document.body.appendChild(document.createElement("script")).text = "document.title = 'ran'";
  });
  await expect.poll(() => browser.problems.splice(0)).toEqual(["violates script-src-elem"]);
});

test("one link leads from an event to the cluster before it, and all screens keep that moment", async () => {
  const page = await browser.open(quorum.url);
  await activate(eventRow(page, "broker 12 went silent").getByText("State before"));
  expect(await texts(page, ".statement")).toEqual([
    "All brokers and partitions are healthy at this offset.",
  ]);
  expect(await texts(page, "[aria-label=Controllers] :is(th, .note)")).toEqual([
    "Controller",
    "State",
    "Lag and fetch times are not recorded for the past.",
  ]);
  const go = (keys: string) => page.keyboard.type(keys).then(() => loaded(page));
  await go("gb");
  expect(await texts(page, "[data-label=State]")).toEqual(["active", "active", "active"]);
  await go("gl");
  expect(await texts(page, ".events .warning")).toEqual([]);
  await go("gt");
  await go("/orders/3\n");
  expect(await texts(page, ".statement")).toEqual([
    "Broker 12 has led this partition since it was created.",
  ]);
  await go("l");
  await page.getByText("Broker 13 took over from broker 12").waitFor();
});

test("a partition says why this replica was chosen", async () => {
  const page = await browser.open(quorum.url + SCREENS.why);
  expect(await page.textContent(".verdict")).toContain(
    "Broker 13 was chosen as the first in the replica order (12, 13, 11) that was active and in sync.",
  );
});

test("a comparison with the empty cluster shows the failure of a broker", async () => {
  const page = await browser.open(`${quorum.url}/compare`);
  expect(await texts(page, ".facts div:has(.warning)")).toEqual([
    "Fenced brokers 0 → 1",
    "Under-replicated 0 → 19",
  ]);
  expect(await texts(page, ".events .sentence")).toEqual(["broker 12 went silent and was fenced"]);
  expect(await texts(page, ".changes li:has(.warning) .name")).toEqual(["broker 12"]);
});

test("a jump to the oldest state shows its notice, keeps the tabs, and offers no state before it", async () => {
  const page = await browser.open(quorum.url, { viewport: { width: 1280, height: 500 } });
  const tabs = await texts(page, "header a");
  await show(page, `/?at=${healthyOffset}`);
  const colours = await page
    .locator(".events a")
    .evaluateAll((links) => links.map((link) => getComputedStyle(link).color));
  expect(new Set(colours).size).toBe(1);
  await page.keyboard.type("t1h ago\n");
  await page.getByText("No earlier state is kept").waitFor();
  await loaded(page);
  expect(await page.evaluate(() => scrollY)).toBe(0);
  expect(await texts(page, "header a")).toEqual(tabs);
  await expect
    .poll(() => texts(page, ".events a"))
    .toEqual([new URL(page.url()).searchParams.get("at")]);
  await expectAccessible(page, "oldest");
  await show(page, "/log");
  for (const button of await page.locator(".events button").all()) {
    const isCovered = await button.evaluate((one) => {
      one.focus();
      return (
        one.getBoundingClientRect().bottom >
        document.querySelector("footer")!.getBoundingClientRect().top
      );
    });
    expect(isCovered).toBe(false);
  }
});

test("a link to a past moment shows the same text in another profile and time zone a day later", async () => {
  const today = await browser.open(quorum.url);
  const tomorrow = await browser.open(
    quorum.url,
    { timezoneId: "Asia/Tokyo", locale: "de-DE" },
    (page) => page.clock.install({ time: Date.now() + 86_400_000 }),
  );
  for (const path of [SCREENS.now, SCREENS.log, SCREENS.why, SCREENS.brokers, SCREENS.compare]) {
    await show(today, `${path}?at=${healthyOffset}`);
    await tomorrow.goto(today.url());
    await loaded(tomorrow);
    expect(await texts(tomorrow, "main")).toEqual(await texts(today, "main"));
  }
});

test("the time bar steps by batches, and takes offsets and ages", async () => {
  const page = await browser.open(`${quorum.url}/brokers?at=${healthyOffset}`);
  const expectAt = (offset: number) =>
    expect.poll(() => new URL(page.url()).search).toBe(`?at=${offset}`);
  const [fencing] = await quorum.client.history.ofBroker(12).all();
  await page.keyboard.type(",,");
  await expectAt(healthyOffset - 2);
  await tabTo(page.getByRole("slider"));
  await page.keyboard.press("ArrowRight");
  await expectAt(healthyOffset - 1);
  await page.keyboard.type(`t${fencing!.offset - 1}\n`);
  await expectAt(fencing!.offset);
  // Click inside the batch. Its place on the bar depends on how far the log has grown.
  const track = (await page.locator(".slider .track").boundingBox())!;
  const share = await page
    .getByRole("slider")
    .evaluate(
      ({ min, max }: HTMLInputElement, offset) =>
        (offset - Number(min)) / (Number(max) - Number(min)),
      (fencing!.batch!.base_offset + fencing!.offset) / 2,
    );
  await page.mouse.click(track.x + share * track.width, track.y + track.height / 2);
  await expectAt(fencing!.batch!.base_offset - 1);
  await page.keyboard.press("]");
  await expectAt(fencing!.offset);
  const enter = (text: string) =>
    page.fill("[name=moment]", text).then(() => page.keyboard.press("Enter"));
  await enter("1h ago");
  await expectAt((await quorum.client.log.batch()).value.oldest_offset);
  await page.getByText("No broker is registered at this offset.").waitFor();
  await enter("teatime");
  await page.getByRole("alert").getByText('Cannot read "teatime"').waitFor();
});

test("every screen passes axe in both themes, live and in the past, and fits 360 px", async () => {
  const page = await browser.open(quorum.url);
  for (const [index, [name, path]] of Object.entries(SCREENS).entries()) {
    for (const isPast of [false, true]) {
      await page.setViewportSize(PHONE);
      await show(
        page,
        `${path}?${name === "docs" ? "q=create&operation=createTopic" : ""}${isPast ? `&at=${healthyOffset}` : ""}`,
      );
      await page.evaluate(() => document.querySelector(".commands")?.setAttribute("open", ""));
      expect.soft(await overflowing(page), name).toEqual([]);
      // Each screen is checked in each theme, moment and width, and the screens share the
      // combinations.
      await page.emulateMedia({ colorScheme: isPast === (index % 2 === 0) ? "dark" : "light" });
      if (isPast === index % 4 < 2) await page.setViewportSize({ width: 1280, height: 900 });
      await expectAccessible(page, `${name}-${isPast ? "past" : "live"}`);
    }
  }
});

test("the settings keep the theme, and switch the shortcuts off", async () => {
  const page = await browser.open(quorum.url);
  await page.keyboard.press("?");
  await page.getByLabel("Theme").selectOption("Dark");
  await page.getByLabel("Keyboard shortcuts").selectOption("Off");
  await expectAccessible(page, "settings");
  await page.reload();
  await page.keyboard.type("gb");
  expect(
    await page.evaluate(() => [
      location.pathname,
      getComputedStyle(document.documentElement).backgroundColor,
    ]),
  ).toEqual(["/", "rgb(17, 22, 28)"]);
});

test("the commands of the tour tick its steps, and two snapshots can be compared", async () => {
  await quorum.client.snapshots.create();
  const page = await browser.open(`${quorum.url}/tour`);
  const step = (title: string) =>
    page.locator(".tour > li", { has: page.getByRole("heading", { name: title }) });
  const ticked = (title: string) => step(title).getByRole("img", { name: "done" }).waitFor();
  for (const title of ["Create a topic", "Change a config", "Compare two snapshots"]) {
    await shell((await step(title).locator("code").textContent())!);
    await ticked(title);
  }
  await quorum.demo("revive", 12);
  await ticked("Bring it back");
  await tabTo(page.getByText("Diff to previous"));
  await expectAccessible(page, "tour-snapshots");
  await activate(page.getByText("Diff to previous"));
  expect(await texts(page, ".changes li")).toEqual([
    "added topic tour partitions 3",
    "added config of topic tour retention.ms 3600000 (1 h)",
  ]);
  await show(page, "/");
  await page.getByText("The cluster is healthy.").waitFor();
});

test("Compare says that it ends in the past, and leaves the past for a range up to now", async () => {
  const page = await browser.open(`${quorum.url}/compare?at=${healthyOffset}`);
  const notice = page.getByText(`Changes after offset ${healthyOffset} are not included.`);
  await notice.waitFor();
  await page.getByRole("button", { name: "1 hour" }).click();
  await notice.waitFor({ state: "detached" });
  expect([...new URL(page.url()).searchParams.keys()]).toEqual(["from", "to"]);
});

test("Compare shows exactly the 24 partitions of a reassignment, with old and new replicas", async () => {
  const { client } = quorum;
  const ids = Array.from({ length: 30 }, (_, index) => index);
  const moved = ids.slice(0, 24);
  const { offset: from } = await client.topics.create({
    topic_name: "moved",
    replicas_assignments: Object.fromEntries(ids.map((id) => [id, [11, 12]])),
  });
  await client.reassignments.alter({
    data: moved.map((id) => ({ topic_name: "moved", partition_id: id, replicas: [11, 13] })),
  });
  await expect.poll(() => client.reassignments.list().all()).toEqual([]);
  const page = await browser.open(`${quorum.url}/compare`);
  await tabTo(page.getByLabel("From"));
  await page.keyboard.type(`${from}\n`);
  await expect
    .poll(() => texts(page, ".changes li"))
    .toEqual(moved.map((id) => `changed moved/${id} replicas 11, 12 → 11, 13 ISR 11, 12 → 11, 13`));
  expect(await page.locator(":focus").inputValue()).toBe(String(from));
});

test("a topic shows that it is protected, until it is exempt", async () => {
  await quorum.client.topics.protect("orders");
  const page = await browser.open(`${quorum.url}/topics/orders`);
  const notice = page.getByText("protected from deletion");
  await notice.waitFor();
  await quorum.client.topics.unprotect("orders");
  await notice.waitFor({ state: "detached" });
});

test("a deleted topic keeps its history, which leads to its last state", async () => {
  await quorum.client.topics.delete("inventory");
  const page = await browser.open(`${quorum.url}/topics/inventory`);
  expect(await texts(page, ".empty strong")).toEqual(["Topic inventory does not exist."]);
  await expectAccessible(page, "deleted");
  await activate(eventRow(page, "was deleted").getByText("State before"));
  expect(await texts(page, "[data-label=Partition]")).toEqual([
    "inventory/0",
    "inventory/1",
    "inventory/2",
  ]);
});

test("the API reference lists every operation, and a copied example runs in a shell", async () => {
  const page = await browser.open(`${quorum.url}/docs`, {
    permissions: ["clipboard-read", "clipboard-write"],
    viewport: PHONE,
  });
  const operations = operationsOf(dereferenced((await quorum.client.gateway.openApi()).value));
  expect(await page.locator("article").count()).toBe(operations.length);
  expect(await overflowing(page)).toEqual([]);
  await page.keyboard.type("/post create topic");
  await activate(page.locator("#createTopic > a"));
  const example = JSON.parse((await page.locator(".example").textContent()) ?? "");
  expect(example).toMatchObject({ kind: "KafkaTopic" });
  await page.getByText("Error code 40002: The topic exists").waitFor();
  await activate(page.getByRole("button", { name: "Copy" }));
  await page.getByText("Copied").waitFor();
  const { stdout } = await shell(await page.evaluate(() => navigator.clipboard.readText()));
  expect(JSON.parse(stdout)).toMatchObject({ topic_name: "my-topic", partitions_count: 3 });
  await quorum.client.topics.delete("my-topic");
});

test("the API reference names a controller of this cluster", async () => {
  const page = await browser.open(`${quorum.url}/docs?operation=transferLeadership`);
  const { voters, leader_id } = (await quorum.client.quorum.get()).value;
  const follower = voters.find(({ replica_id }) => replica_id !== leader_id)!.replica_id;
  expect(await page.textContent(".command code")).toMatch(new RegExp(`\\b${follower}\\b`));
});

test("the API reference shows the code in its descriptions without backticks", async () => {
  const page = await browser.open(`${quorum.url}/docs?operation=getQuorumDiagnostics`);
  await page.locator(".fields code", { hasText: "quorate start" }).waitFor();
  expect(await page.textContent("main")).not.toContain("`");
});

test("the gateway accepts the example of every operation that needs no secret or generated id", async () => {
  const known = {
    cluster_id: await quorum.client.cluster.id(),
    from: healthyOffset,
    to: healthyOffset,
  };
  const filled = (text: string) =>
    text
      .replaceAll(/\b(TOPIC|DIRECTORY|INCARNATION)_ID\b/g, "zdKvEI4lRsWZmUEvvq0fsQ")
      .replaceAll(/(?<=":)[A-Z_]+|CONTROLLER_ID|(?<=parts\/)\w+/g, "1");
  const invalid: string[] = [];
  for (const operation of operationsOf(
    dereferenced((await quorum.client.gateway.openApi()).value),
  )) {
    const { method, operationId } = operation;
    if (
      method === "DELETE" ||
      /token_id|snapshot_name|heartbeats|:unregister|:delete/.test(operation.path)
    )
      continue;
    const { path, json } = exampleOf(operation, known);
    const response = await fetch(quorum.url + filled(path), {
      method,
      headers: { "Content-Type": "application/json" },
      body: json === undefined ? null : filled(json),
    });
    if (response.status === 400) invalid.push(`${operationId}: ${await response.text()}`);
    else await response.body?.cancel();
  }
  // This example passes the validation of the gateway, but the demo cannot have more voters.
  expect(invalid).toEqual([expect.stringMatching(/^addVoter: .*voters of this quorum are fixed/)]);
});
