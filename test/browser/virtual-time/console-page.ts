/**
 * The console on controllers that run in virtual time. The types of the gateway conflict with those
 * of the DOM, so this folder belongs to the main tsconfig.json.
 */

import { extname } from "node:path";
import type { Page, Route } from "playwright-core";
import { afterAll, onTestFinished } from "vitest";
import { consoleJson } from "../../../tools/build/console.ts";
import { launchChromium } from "../../harness/chromium.ts";
import type { LiveGateway } from "../../unit/gateway/live-gateway.ts";

export const CONSOLE_URL = "http://127.0.0.1:8080";

const browser = await launchChromium();
afterAll(() => browser.close());

const FILES: Readonly<Record<string, string>> = JSON.parse(await consoleJson());
const MEDIA_TYPES: Readonly<Record<string, string>> = {
  "": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

/** An empty page whose requests the cluster answers. A route that is added later comes first. */
export async function pageOf(cluster: { gateway: LiveGateway }): Promise<Page> {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.route("**", (route) => respond(cluster, route));
  return page;
}

async function respond({ gateway }: { gateway: LiveGateway }, route: Route): Promise<void> {
  const request = route.request();
  const pathname = request.isNavigationRequest() ? "/" : new URL(request.url()).pathname;
  const file = FILES[pathname];
  if (file !== undefined)
    return route.fulfill({ body: file, contentType: MEDIA_TYPES[extname(pathname)] ?? "" });
  const response = await gateway.raw(request.url(), { headers: request.headers() });
  const headers = Object.fromEntries(response.headers);
  return route.fulfill({ status: response.status, headers, body: await response.text() });
}
