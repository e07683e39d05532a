/**
 * Chromium with pages of the console. It collects uncaught errors, violations of the policy and
 * requests to other hosts.
 */

import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { launchChromium } from "../chromium.ts";

export const WAIT_MS = 60_000;

export class ConsoleBrowser {
  readonly problems: string[] = [];
  #browser: Browser | null = null;

  /**
   * Opens a URL in a new profile, and waits until the screen is loaded. `prepare` runs before the
   * page loads.
   */
  async open(
    url: string,
    options: BrowserContextOptions = {},
    prepare?: (page: Page) => Promise<unknown>,
  ): Promise<Page> {
    this.#browser ??= await launchChromium();
    const { origin } = new URL(url);
    const context = await this.#browser.newContext({
      baseURL: origin,
      viewport: { width: 1280, height: 900 },
      ...options,
    });
    context.setDefaultTimeout(WAIT_MS);
    context.on("weberror", (error) => this.problems.push(error.error().message));
    context.on("request", (request) => {
      if (!request.url().startsWith(origin)) this.problems.push(`request to ${request.url()}`);
    });
    await context.addInitScript(() =>
      document.addEventListener("securitypolicyviolation", (event) => {
        throw new Error(`violates ${event.violatedDirective}`);
      }),
    );
    const page = await context.newPage();
    await prepare?.(page);
    await page.goto(url);
    await loaded(page);
    return page;
  }

  async closePages(): Promise<void> {
    await Promise.all(this.#browser?.contexts().map((context) => context.close()) ?? []);
  }

  async close(): Promise<void> {
    await this.#browser?.close();
  }
}

/** Waits until no part of the screen is loading. */
export async function loaded(page: Page): Promise<void> {
  await page.waitForFunction(
    () =>
      document.querySelector("main") !== null &&
      document.querySelector("[aria-busy=true]") === null,
  );
}

/** Shows another URL as the browser's Forward button does, without loading the page again. */
export async function show(page: Page, url: string): Promise<void> {
  await page.evaluate(async (target) => {
    history.pushState(null, "", target);
    window.dispatchEvent(new PopStateEvent("popstate"));
    await new Promise(requestAnimationFrame);
  }, url);
  await loaded(page);
}

/** The visible text of each matching element, on one line. */
export async function texts(scope: Page | Locator, selector: string): Promise<string[]> {
  return (await scope.locator(selector).allInnerTexts()).map((text) =>
    text.replaceAll(/\s+/g, " ").trim(),
  );
}

/** Presses Tab until an element has the focus. */
export async function tabTo(target: Locator): Promise<void> {
  const element = await target.elementHandle();
  for (
    let presses = 0;
    !(await element!.evaluate((one) => one === document.activeElement));
    presses++
  ) {
    if (presses === 200) throw new Error(`Tab does not reach ${target}.`);
    await target.page().keyboard.press("Tab");
  }
}

/** Activates a link or button with the keyboard alone. */
export async function activate(target: Locator): Promise<void> {
  await tabTo(target);
  await target.page().keyboard.press("Enter");
  await loaded(target.page());
}

/** The newest event with this text. */
export function eventRow(page: Page, text: string | RegExp): Locator {
  return page.locator(".events > li", { hasText: text }).first();
}

/** The elements that reach beyond the window, or whose content does not fit into them. */
export function overflowing(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [
      ...document.querySelectorAll<HTMLElement>(
        ".page *:not(.unseen, .mark, input, select, .slider, .slider *, .brand a)",
      ),
    ]
      .filter(
        (one) =>
          one.checkVisibility() &&
          (one.getBoundingClientRect().right > innerWidth + 1 ||
            (one.clientWidth > 0 && one.scrollWidth > one.clientWidth + 1)),
      )
      .map((one) => one.outerHTML.slice(0, 80)),
  );
}

/** Saves screens in dist/screenshots, light on a desktop and dark on a phone. */
export async function saveScreens(
  page: Page,
  state: string,
  screens: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, path] of Object.entries(screens)) {
    await show(page, path);
    for (const [width, colorScheme] of [
      [360, "dark"],
      [1280, "light"],
    ] as const) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `dist/screenshots/${state}-${name}-${width}.png` });
    }
  }
}
