/**
 * `npm run bench -- console [--topics 10000] [--partitions 100] [--screenshots]`: measures the console in Chromium. First the page
 * load and a minute with 1,000 records per second, then each screen of a large cluster, before and after it loses a broker.
 */

import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import type { Page } from "playwright-core";
import { ConsoleBrowser, loaded, saveScreens, show } from "../../harness/browser/browser.ts";
import { LOAD_PROPERTIES, writeRecords } from "../../harness/browser/record-load.ts";
import { SCREENS, startQuorum } from "../../harness/browser/started-quorum.ts";

const { values } = parseArgs({
  options: {
    topics: { type: "string", default: "10000" },
    partitions: { type: "string", default: "100" },
    seconds: { type: "string", default: "60" },
    screenshots: { type: "boolean", default: false },
  },
});
const RUNS = 5;

const print = (line: string) => process.stdout.write(`${line}\n`);
const quantile = (samples: number[], share: number) =>
  Math.round(samples.toSorted((a, b) => a - b)[Math.floor((samples.length - 1) * share)]!);

async function measure(name: string, run: (index: number) => Promise<number>): Promise<void> {
  const samples: number[] = [];
  while (samples.length < RUNS) samples.push(await run(samples.length));
  print(`${name.padEnd(36)} median ${quantile(samples, 0.5)} ms, max ${quantile(samples, 1)} ms`);
}

/** The time from a new URL, or from the key ",", until no part of the screen is loading. */
function timeToLoad(page: Page, action: string): Promise<number> {
  return page.evaluate(async (target) => {
    const [startMs, before] = [performance.now(), location.href];
    if (target === ",")
      document.body.dispatchEvent(new KeyboardEvent("keydown", { key: target, bubbles: true }));
    else {
      history.pushState(null, "", target);
      window.dispatchEvent(new PopStateEvent("popstate"));
    }
    do await new Promise(requestAnimationFrame);
    while (location.href === before || document.querySelector("[aria-busy=true]"));
    const problem = document.querySelector(".problem, .unavailable");
    if (problem) throw new Error(`${target}: ${problem.textContent}`);
    return performance.now() - startMs;
  }, action);
}

async function firstPaint(page: Page): Promise<number> {
  await loaded(page);
  return Number(
    await (
      await page.waitForFunction(
        () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
      )
    ).jsonValue(),
  );
}

async function measureFrames(page: Page, seconds: number): Promise<void> {
  await show(page, "/log");
  await page.focus("[name=moment]");
  const startMs = Date.now();
  const written = writeRecords(quorum.client, seconds);
  const frames = page.evaluate(async (durationMs) => {
    const times = [await new Promise(requestAnimationFrame)];
    while (times.at(-1)! - times[0]! < durationMs)
      times.push(await new Promise(requestAnimationFrame));
    return times.slice(1).map((time, index) => time - times[index]!);
  }, seconds * 1000);
  for (let turn = 0; Date.now() - startMs < seconds * 1000; turn++) {
    await page.keyboard.type("12345", { delay: 200 });
    await page.mouse.wheel(0, turn % 2 === 0 ? 400 : -100_000);
  }
  const [gaps] = await Promise.all([frames, written]);
  print(
    `${seconds},000 records in ${Math.round((Date.now() - startMs) / 1000)} s: frames p50 ${quantile(gaps, 0.5)} ms, p99 ${quantile(gaps, 0.99)} ms, ${gaps.filter((ms) => ms > 51).length} of ${gaps.length} over 50 ms`,
  );
}

async function measureScreens(state: string): Promise<void> {
  print(
    `\n${values.topics} topics with ${values.partitions} partitions each, ${state}; load average ${loadavg()[0]}`,
  );
  // This page reads no counts, so the first sample includes the first request for them.
  const page = await browser.open(`${quorum.url}/brokers/none`);
  const screens = {
    ...SCREENS,
    topic: "/topics/load-7",
    unhealthy: "/topics?state=under_replicated",
  };
  for (const path of Object.values(screens)) {
    await measure(path, () => show(page, "/brokers/none").then(() => timeToLoad(page, path)));
  }
  await measure("search by prefix", (index) => timeToLoad(page, `/topics?q=load-${index + 1}`));
  await show(page, "/");
  await measure("one batch back", () => timeToLoad(page, ","));
  const { oldest_offset: oldest, newest_offset: newest } = (await quorum.client.log.batch()).value;
  await measure("far back", async (index) => {
    const { value } = await quorum.client.log.batch({
      offset: Math.round(oldest + ((newest - oldest) * (index + 1)) / 10),
    });
    return timeToLoad(page, `/?at=${value.at_offset}`);
  });
  const heap = await (await page.context().newCDPSession(page)).send("Runtime.getHeapUsage");
  print(
    `JavaScript and DOM heaps: ${Math.round((heap.totalSize + heap.embedderHeapUsedSize) / 1e6)} MB; load average ${loadavg()[0]}`,
  );
  if (values.screenshots && state === "degraded") await saveScreens(page, "large", screens);
  await browser.closePages();
}

const quorum = await startQuorum(["--demo"], {
  ...LOAD_PROPERTIES,
  "broker.session.timeout.ms": 20_000,
});
const browser = new ConsoleBrowser();
try {
  await measure("first paint, empty cache", () =>
    browser
      .closePages()
      .then(() => browser.open(quorum.url))
      .then(firstPaint),
  );
  await browser.closePages();
  const page = await browser.open(quorum.url);
  await measure("first paint, full cache", () => page.goto("/").then(() => firstPaint(page)));
  await measureFrames(page, Number(values.seconds));
  await browser.closePages();
  await quorum.createTopics(Number(values.topics), Number(values.partitions));
  await measureScreens("healthy");
  await quorum.demo("silence", 12);
  await measureScreens("degraded");
} finally {
  await browser.close();
  await quorum.close();
}
