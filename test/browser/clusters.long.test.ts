/** The list of the clusters of a deployment under Miniflare, and the console of each one. */

import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { loaded, texts } from "../harness/browser/browser.ts";
import { deploy } from "../harness/deployment/deployment.ts";
import { DEPLOYMENT_TOKEN, deploy as deployWith } from "../support/registry-deployment.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();
const DESKTOP = { width: 1280, height: 900 };
const LONG_NAME = `pull-request-${"0123456789".repeat(5)}`;

async function deployed(properties = {}) {
  const deployment = await deploy({ controllerCount: 3, properties });
  onTestFinished(deployment.close);
  const create = async (name: string, settings = {}): Promise<string> =>
    (await deployment.owner.cluster.create({ name, ...settings })).value.access_token ?? "";
  return { ...deployment, create };
}

async function signIn(page: Page, token: string): Promise<void> {
  await page.locator("[name=token]").fill(token);
  await page.getByLabel("Stay signed in").check();
  await page.getByRole("button", { name: "Sign in" }).click();
}

const heading = (page: Page, name: string) =>
  page.getByRole("heading", { name, exact: true }).waitFor();

test("the list needs the bootstrap token, and calls no controller", async () => {
  const deployment = await deployed({ "quorate.park.idle.ms": "1000" });
  const { url, create, owner, bootstrapToken } = deployment;
  const token = await create("production", { regions: [] });
  await create(LONG_NAME, { expires_in_seconds: 3600 });
  await create("old");
  await deployment.untilParked(9);
  await owner.registry.delete("old");

  const page = await browser.open(url);
  await heading(page, "There is no cluster named default");
  await deployment.takeUsage();
  await page.getByRole("link", { name: "All clusters" }).click();
  await signIn(page, token);
  await page.getByText("This is not the bootstrap token.").waitFor();
  await expectAccessible(page, "clusters-sign-in");
  await signIn(page, bootstrapToken);
  await page.getByText("3 clusters in this deployment").waitFor();
  expect(await texts(page, "td:nth-child(-n+4)")).toEqual([
    ...["old", "deleted", "1, 2, 3", "weur, eeur, enam"],
    ...["production", "active", "1, 2, 3", "any"],
    ...[LONG_NAME, "active", "1, 2, 3", "weur, eeur, enam"],
  ]);
  expect(await texts(page, "td a")).toEqual(["production", LONG_NAME]);
  await expectAccessible(page, "clusters");
  await page.setViewportSize(PHONE);
  await expectAccessible(page, "clusters-phone");
  await page.getByLabel("Search by name").fill("request");
  await expect.poll(() => texts(page, "td:first-child")).toEqual([LONG_NAME]);
  await page.reload();
  await page.getByRole("link", { name: LONG_NAME }).waitFor();
  expect((await deployment.takeUsage()).calls).toBe(0);
});

test("each cluster has its own console, and a token is sent only to the cluster for which it was entered", async () => {
  const { url, create, owner, bootstrapToken } = await deployed();
  const same = { cluster_id: "same" };
  const tokens = {
    "/": await create("default", same),
    "/clusters/a": await create("a", same),
    [`/clusters/${LONG_NAME}`]: await create(LONG_NAME, same),
    "/registry": bootstrapToken,
  };
  const sent = new Set<string>();
  const page = await browser.open(url, {}, async (opened) =>
    opened.on("request", (request) => {
      const token = request.headers().authorization?.slice("Bearer ".length);
      const { pathname } = new URL(request.url());
      // All other paths belong to the cluster `default`.
      const [base = "/"] = /^\/(?:clusters\/[^/]+|registry)/.exec(pathname) ?? [];
      if (token !== undefined) sent.add(`${base} ${token}`);
    }),
  );
  await signIn(page, tokens["/"] ?? "");
  await page.getByRole("button", { name: "User:admin · Settings" }).click();
  await page.getByRole("link", { name: "All clusters" }).click();
  await signIn(page, bootstrapToken);
  for (const name of ["a", LONG_NAME]) {
    await page.getByRole("link", { name, exact: true }).click();
    await page.getByText(`Cluster ${name} requires an access token.`).waitFor();
    await signIn(page, tokens[`/clusters/${name}`] ?? "");
    await page.getByText("The quorum is ready.").waitFor();
    await loaded(page);
    for (const [device, size] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
      await page.setViewportSize(size);
      await expectAccessible(page, `cluster-${name.slice(0, 4)}-${device}`);
    }
    await page.getByRole("link", { name: "Topics", exact: true }).click();
    await page.reload();
    await heading(page, "Topics");
    await loaded(page);
    expect(page.url()).toBe(`${url}/clusters/${name}/topics`);
    expect(await page.locator(".commands").textContent()).toContain(
      `quorate topic list --url ${url}/clusters/${name}`,
    );
    await page.getByTitle("Show all clusters").click();
  }
  await heading(page, "Clusters");
  expect(sent).toEqual(new Set(Object.entries(tokens).map((entry) => entry.join(" "))));

  await owner.registry.delete("a", { purge: true });
  await create("a");
  sent.clear();
  await page.goto(`${url}/clusters/a`);
  await heading(page, "Sign in");
  expect([...sent].filter((one) => one.startsWith("/clusters"))).toEqual([]);
});

test("below a base path, the console requests nothing outside it, and describes a quorum of one", async () => {
  const { url, create } = await deployWith({ vars: { QUORATE_BASE_PATH: "/q" } });
  const { token } = await create("one", { size: 1 });
  const outside: string[] = [];
  const page = await browser.open(`${url}/q/clusters`, {}, async (opened) =>
    opened.on("request", (request) => {
      if (!request.url().startsWith(`${url}/q/`)) outside.push(request.url());
    }),
  );
  await signIn(page, DEPLOYMENT_TOKEN);
  await page.getByRole("link", { name: "one", exact: true }).click();
  await page.getByText("Cluster one requires an access token.").waitFor();
  await signIn(page, token);
  await page.getByText("The quorum has one controller, and stops without it.").waitFor();
  await page.getByRole("link", { name: "Topics", exact: true }).click();
  await page.reload();
  await heading(page, "Topics");
  expect(page.url()).toBe(`${url}/q/clusters/one/topics`);
  expect(outside).toEqual([]);
});

test("the header names the cluster at the root too, and leads to the list", async () => {
  const { url, create } = await deployed();
  const token = await create("default", { size: 1 });
  const page = await browser.open(url);
  await signIn(page, token);
  await page.getByRole("link", { name: "Topics", exact: true }).waitFor();
  expect(await texts(page, ".brand")).toEqual(["default"]);
  await page.getByTitle("Show all clusters").click();
  await page.getByLabel("Bootstrap token").waitFor();
  expect(await texts(page, ".brand")).toEqual(["Quorate"]);
});
