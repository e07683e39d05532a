/** Filters, searches, times and addresses are understood, or refused with the reason. */

import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { activate, loaded, show, texts } from "../harness/browser/browser.ts";
import { type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();
let quorum: StartedQuorum;

beforeAll(async () => {
  quorum = await startQuorum(["--demo"], { ...KEEPS_LEADER, "broker.session.timeout.ms": 60_000 });
});
afterAll(() => quorum?.close());

const alerts = (page: Page) => texts(page, "[role=alert]");
const paramOf = (page: Page, name: string) => new URL(page.url()).searchParams.get(name);

async function enter(page: Page, name: string, text: string): Promise<void> {
  await page.fill(`[name=${name}]`, text);
  await page.keyboard.press("Enter");
}

async function search(page: Page, name: string, text: string): Promise<void> {
  await page.fill(`[name=${name}]`, text);
  await page.evaluate(() => new Promise(requestAnimationFrame));
  await loaded(page);
}

test("the log's filters take names as we print them, and show nothing for other input", async () => {
  const page = await browser.open(`${quorum.url}/log?broker=12&topic=orders`);
  const events = await texts(page, ".sentence");
  expect(events.at(-1)).toMatch(/^6 partitions were created \(orders\/0, /);
  await search(page, "topic", "topic orders ");
  for (const text of ["12 ", "Broker 12"]) {
    await search(page, "broker", text);
    expect(await texts(page, ".sentence")).toEqual(events);
    expect(await page.textContent(".commands")).toContain("--topic orders --broker 12 --url");
  }
  for (const text of ["11,12", "abc"]) {
    await search(page, "broker", text);
    expect(await texts(page, "[role=alert], .sentence, .note")).toEqual([
      `Cannot read "${text}". Enter one broker ID, such as 12.`,
    ]);
  }
  await expectAccessible(page, "refused-filter");
  await show(page, "/log?type=CONFIG_RECORD");
  expect(await page.getByLabel("Record types").inputValue()).toBe("CONFIG_RECORD");
});

test("Brokers finds what its table shows", async () => {
  const page = await browser.open(`${quorum.url}/brokers`);
  const [address] = await texts(page, "[data-label=Address]");
  for (const [text, id] of [
    ["12", 12],
    ["broker 11", 11],
    ["Zone-A", 11],
    [address!, 11],
  ] as const) {
    await search(page, "q", text);
    expect(await texts(page, "[data-label=Broker]"), text).toEqual([`broker ${id}`]);
  }
});

test("Brokers finds the group without a rack by its heading", async () => {
  const listeners = [{ name: "PLAINTEXT", host: "kafka.example.com", port: 9092 }];
  await quorum.client.brokers.register({ broker_id: 21, listeners });
  const page = await browser.open(`${quorum.url}/brokers?q=No rack`);
  expect(await texts(page, "[data-label=Broker]")).toEqual(["broker 21"]);
  await quorum.client.brokers.unregister(21);
});

test("a link to a section of the API reference shows that section", async () => {
  const page = await browser.open(`${quorum.url}/docs#Security`);
  const top = async () => (await page.locator("#Security").boundingBox())!.y;
  await expect.poll(top).toBeLessThan(page.viewportSize()!.height);
});

test("Topics refuses a search that no topic or partition can match", async () => {
  const page = await browser.open(`${quorum.url}/topics`);
  for (const [text, reason] of Object.entries({
    "my topic":
      '"my topic" is not a topic name. Names contain only letters, digits, ".", "_" and "-".',
    "orders/x": 'Cannot read "orders/x". Enter a partition as in orders/3.',
  })) {
    await search(page, "q", text);
    expect(await texts(page, "[role=alert], .empty, tbody tr")).toEqual([reason]);
  }
});

test("Compare filters in any case, counts what it shows, and says when it runs backwards", async () => {
  const page = await browser.open(`${quorum.url}/compare`);
  await search(page, "q", "Broker 12");
  expect(await texts(page, ".changes .name")).toEqual(["broker 12"]);
  expect(await page.textContent(".statement")).toMatch(/^1 matching difference in \d+ records$/);

  const newest = await quorum.newestOffset();
  const { oldest_offset: oldest } = (await quorum.client.log.batch()).value;
  await show(page, `/compare?from=${newest}&to=${oldest}`);
  expect(await alerts(page)).toEqual([expect.stringContaining("From is later than To")]);
  await expectAccessible(page, "backwards");
  await activate(page.getByText("Swap them"));
  expect([paramOf(page, "to"), await alerts(page)]).toEqual([String(newest), []]);
});

test("a time that the console prints leads to its moment, in any zone", async () => {
  const { offset } = await quorum.client.topics.create({ topic_name: "timed" });
  const page = await browser.open(`${quorum.url}/?at=${offset}&tz=local`, {
    timezoneId: "Asia/Tokyo",
  });
  const printed = (await page.textContent(".past-notice time"))!;
  expect(printed).toMatch(/ Asia\/Tokyo$/);
  for (const text of [printed, printed.replace(" Asia/Tokyo", "+09:00")]) {
    await show(page, "/?tz=local");
    await enter(page, "moment", text);
    await expect.poll(() => texts(page, ".past-notice time")).toEqual([printed]);
  }
  await enter(page, "moment", "1969-07-20 20:17");
  await page.getByText("No earlier state is kept").waitFor();
});

test("a moment that does not exist is refused, until the input or the view changes", async () => {
  const page = await browser.open(`${quorum.url}/compare`, { timezoneId: "Asia/Tokyo" });
  const tokyoNow = new Date(Date.now() + 9 * 3_600_000).toISOString().slice(0, 16);
  for (const name of ["to", "moment"]) {
    for (const [text, reason] of Object.entries({
      [tokyoNow]: /is in the future: it is now [\d :-]+ UTC\./,
      "2026-02-31 10:00": /^2026-02-31 10:00:00 does not exist in UTC\.$/,
      "99999": /^Offset 99999 does not exist yet\. The newest offset is \d+\.$/,
      banana: /^Cannot read "banana"\./,
    })) {
      await enter(page, name, text);
      await expect.poll(() => alerts(page)).toEqual([expect.stringMatching(reason)]);
    }
    await page.fill(`[name=${name}]`, "");
    await expect.poll(() => alerts(page)).toEqual([]);
  }
  await enter(page, "to", "2 days ago");
  await page.getByText('"2 days ago" is before the kept history').waitFor();

  await show(page, `/?at=${await quorum.newestOffset()}`);
  await enter(page, "moment", "banana");
  await page.getByRole("alert").waitFor();
  await page.setViewportSize(PHONE);
  await expectAccessible(page, "refused-moment");
  await page.locator("footer").getByText("Back to live").click();
  await expect.poll(() => alerts(page)).toEqual([]);
});

test("an address is refused if a parameter cannot be read, and names those that it ignores", async () => {
  const page = await browser.open(`${quorum.url}/?at=68.`);
  expect(await texts(page, "main :is(h1, p)")).toEqual([
    'Cannot read "at=68." in the address',
    "The parameter at must be an offset, such as 68.",
  ]);
  await expectAccessible(page, "refused-address");
  await activate(page.getByText("Continue without it"));
  await page.getByText("The cluster is healthy.").waitFor();
  for (const path of ["/topics?state=Offline", "/log?broker=11&broker=12", "/brokers?rows=all"]) {
    await show(page, path);
    expect(await page.textContent("h1"), path).toMatch(/^Cannot read /);
  }
  await show(page, "/log?offset=68");
  expect(await alerts(page)).toEqual(['This screen ignores "offset=68" in the address.']);
});
