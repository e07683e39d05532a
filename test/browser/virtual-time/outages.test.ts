/** The console names an outage, and never passes off old values as live. */

import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";
import { LiveGateway } from "../../unit/gateway/live-gateway.ts";
import { CONSOLE_URL, pageOf } from "./console-page.ts";

const API = /\/kafka\/|\/v1\/|readyz|metrics/;
const MEMBERS = /\/quorum\/members/;
const LOAD_TIME = expect.stringMatching(
  /^The oldest grey values were loaded at [\d :-]{19} UTC\.$/,
);

const textsOf = (page: Page, selector: string) => () => page.locator(selector).allInnerTexts();

async function openHealthy(path = "/") {
  // The requests of the console advance the virtual time, in which no broker sends heartbeats.
  const properties = { "broker.session.timeout.ms": "2000000000" };
  const cluster = await RestartCluster.start({ properties });
  const page = await pageOf(cluster);
  await page.clock.install();
  await page.goto(CONSOLE_URL + path);
  await page.locator(".position b").waitFor();
  await page.locator(".statement").waitFor();
  return { cluster, page };
}

/** Waits for two polls, so that the page has handled the first. */
async function untilPolled(page: Page): Promise<void> {
  for (let count = 0; count < 2; count++) await page.waitForResponse(MEMBERS);
}

test("without a majority, the console names the controller that responds, until the others return", async () => {
  const { cluster, page } = await openHealthy();
  cluster.gateway.intercept = (call, _, id) => {
    if (id !== 1) throw new Error("The controller is down.");
    return call();
  };
  await expect
    .poll(textsOf(page, ".outage p, .position"))
    .toEqual([
      "The majority is lost: 2 of 3 controllers are needed, and only controller 1 responds.",
      "Start the missing controllers. Until then no metadata can change, and failed brokers are not detected.",
      LOAD_TIME,
      "Not live",
    ]);
  expect((await textsOf(page, ".outage [data-label=State]")()).slice(1)).toEqual([
    "no response",
    "no response",
  ]);
  expect(await page.textContent("main")).not.toContain("healthy");

  cluster.gateway.intercept = (call) => call();
  await page.locator(".position b").waitFor();
  await expect.poll(textsOf(page, ".statement")).toEqual(["The cluster is healthy."]);
});

test("the console says that all storage is lost, and what to do, also after a reload", async () => {
  const gateway = Object.assign(LiveGateway.formatted(), { expectsStorage: () => true });
  const page = await pageOf({ gateway });
  await page.goto(CONSOLE_URL);
  await expect
    .poll(textsOf(page, ".statement"))
    .toEqual(["The quorum is ready. No broker has registered."]);

  const empty = new LiveGateway().cluster;
  gateway.intercept = (_, request, id) => empty.api(id, request);
  const lost = [
    "The cluster has lost the storage of all its controllers.",
    "Do not restart the brokers. Recover the cluster from their metadata or from a backup, as docs/operating/recovery.md describes.",
  ];
  await expect.poll(textsOf(page, ".verdict p, .position")).toEqual([...lost, "Not live"]);
  await page.reload();
  await expect.poll(textsOf(page, ".verdict p")).toEqual(lost);
});

test("a response from the controllers alone neither makes old values live, nor changes their time", async () => {
  const { cluster, page } = await openHealthy();
  let allowed = /^$/;
  await page.route(API, (route) =>
    allowed.test(route.request().url()) ? route.fallback() : route.abort(),
  );
  const notice = page.locator(".outage");
  await notice.waitFor();
  const cutMs = await page.evaluate(() => Date.now());
  await cluster.stop(13);
  await page.clock.fastForward("05:00");

  allowed = MEMBERS;
  await untilPolled(page);
  expect(await textsOf(page, ".outage, .stale .position")()).toEqual(["Not live"]);
  allowed = /^$/;
  const loadedAt = await notice.locator("time").getAttribute("datetime");
  expect(Date.parse(loadedAt!)).toBeLessThanOrEqual(cutMs);

  allowed = API;
  await page.locator(".position b").waitFor();
  expect(await page.textContent(".statement")).toContain("Broker 13 is fenced.");
});

test("after a pause, the page stays grey until its values have loaded again", async () => {
  const { page } = await openHealthy();
  await page.clock.fastForward("31:00");
  await page.getByText("Paused. Press any key.").waitFor();
  const release = Promise.withResolvers<void>();
  await page.route(/\/counts/, (route) => release.promise.then(() => route.fallback()));
  await page.keyboard.press("Shift");
  await untilPolled(page);
  expect(await textsOf(page, ".stale .position")()).toEqual(["Not live"]);
  release.resolve();
  await page.locator(".position b").waitFor();
});

test("Compare says why it has no counts, and drops a failure when the cluster is back", async () => {
  const { page } = await openHealthy("/compare");
  await page.route(/\/counts/, (route) =>
    route.fulfill({ status: 400, json: { error_code: 400, message: "No counts." } }),
  );
  await page.reload();
  await expect.poll(textsOf(page, "[role=alert]")).toEqual(["Cannot load this part. No counts."]);

  let isDown = true;
  await page.route(API, (route) => (isDown ? route.abort() : route.fallback()));
  await page.locator(".outage").waitFor();
  await page.getByRole("button", { name: "Last minute" }).click();
  await page.locator(".range .refusal").waitFor();
  isDown = false;
  await page.locator(".range .refusal").waitFor({ state: "detached" });
});
