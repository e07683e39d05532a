/**
 * `npm run site` builds the documentation, and Chromium reads it below a path, as on GitHub Pages.
 */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, globSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { promisify } from "node:util";
import type { BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkedBrowser, PHONE } from "./checks.ts";

const ROOT = join(import.meta.dirname, "../..");
const SITE = join(ROOT, "tools/site/dist/site");
const BASE = "/quorate/";
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

const browser = checkedBrowser();
const server = createServer(({ url = "" }, response) => {
  const path = new URL(url, "http://localhost").pathname.replace(/\/$/, "/index.html");
  const file = join(SITE, path.slice(BASE.length));
  if (path.startsWith(BASE) && existsSync(file)) {
    response.writeHead(200, { "Content-Type": TYPES[extname(file)] ?? "" }).end(readFileSync(file));
  } else {
    browser.problems.push(`${url} does not exist`);
    response.writeHead(404).end();
  }
});

beforeAll(async () => {
  const env = { ...process.env, NODE_ENV: "production", QUORATE_SITE_BASE: BASE };
  await promisify(execFile)("npm", ["run", "site"], { cwd: ROOT, env });
  await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => void server.close());

const urlOf = (path: string): string =>
  `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}${path}`;

/** Opens a page, and waits until its scripts have taken over. */
async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browser.open(urlOf(path), options);
  await page.waitForFunction(() => "__vue_app__" in document.querySelector("#app")!);
  return page;
}

test("the search leads to the entry of a property", async () => {
  const page = await open("");
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill("quorate.start.wait.ms");
  await page.locator(".results a").first().click();
  await page.waitForURL(urlOf("docs/reference/properties.html#quoratestartwaitms"));
});

test("the navigation leads to a page, and a link in it to a source file", async () => {
  const page = await open("");
  await page
    .getByRole("banner")
    .getByRole("link", { name: "Read before you run a cluster" })
    .click();
  await page.locator(".VPSidebar").getByRole("link", { name: "Metrics and alerts" }).click();
  await page.getByRole("link", { name: "ops/alerts.yml" }).click();
  await page.getByText("alert: NoActiveController").waitFor();
});

test.each(["light", "dark"] as const)(
  "a diagram is a picture in the %s colour scheme",
  async (colorScheme) => {
    const page = await open("ARCHITECTURE.html", { colorScheme });
    const source = await page.locator(".diagram img").evaluate(async (image: HTMLImageElement) => {
      await image.decode();
      return image.currentSrc;
    });
    expect(source).toContain(`-${colorScheme}.`);
    expect(await (await fetch(source)).text()).toContain("gateway Worker");
  },
);

test("a browser can show every picture", async () => {
  const pictures = globSync("**/*.svg", { cwd: SITE }).map(urlOf);
  expect(pictures.join()).toContain("now-light");
  const page = await open("");
  const broken = await page.evaluate(async (urls) => {
    const results = await Promise.allSettled(
      urls.map((src) => Object.assign(new Image(), { src }).decode()),
    );
    return urls.filter((_, index) => results[index]!.status === "rejected");
  }, pictures);
  expect(broken).toEqual([]);
});

test("no page, table or code block is wider than a phone", async () => {
  const page = await open("", { viewport: PHONE });
  const tooWide: string[] = [];
  for (const path of globSync("**/*.html", { cwd: SITE })) {
    await page.goto(urlOf(path));
    if (
      await page.evaluate(() =>
        [...document.querySelectorAll("html, table, pre")].some(
          (one) => one.scrollWidth > one.clientWidth,
        ),
      )
    )
      tooWide.push(path);
  }
  expect(tooWide).toEqual([]);
});
