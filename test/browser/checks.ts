/** The browser of a test file, and the checks that apply to every screen. */

import axe from "axe-core";
import type { Page } from "playwright-core";
import { afterAll, afterEach, expect } from "vitest";
import { ConsoleBrowser, overflowing } from "../harness/browser/browser.ts";

export const PHONE = { width: 360, height: 740 };

/** A browser whose problems fail the test that causes them. */
export function checkedBrowser(): ConsoleBrowser {
  const browser = new ConsoleBrowser();
  afterEach(async () => {
    await browser.closePages();
    expect(browser.problems.splice(0)).toEqual([]);
  });
  afterAll(() => browser.close());
  return browser;
}

/**
 * Expects no overflow and no finding of axe. With QUORATE_SCREENSHOTS it also saves a picture under
 * `name`.
 */
export async function expectAccessible(page: Page, name: string): Promise<void> {
  if (process.env.QUORATE_SCREENSHOTS)
    await page.screenshot({ path: `dist/screenshots/state-${name}.png` });
  // The policy forbids a script element.
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const violations = await page.evaluate(async () => {
    const results = await (Reflect.get(window, "axe") as typeof axe).run({
      resultTypes: ["violations"],
      preload: false,
    });
    return results.violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  expect.soft([...violations, ...(await overflowing(page))], name).toEqual([]);
}
