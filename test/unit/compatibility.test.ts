/** The current build has all names of the recorded interface. It may have more. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { RECORDED_INTERFACE, stableInterface } from "../../tools/reference/stable-interface.ts";

/** Each name alone, and with each of its parts. */
function namesIn(text: string): Set<string> {
  const names = [...text.matchAll(/^(.*?):(?: (.*))?$/gm)].flatMap(([, name = "", parts]) => [
    name,
    ...(parts?.split(" ") ?? []).map((part) => `${name}: ${part}`),
  ]);
  return new Set(names);
}

test("no recorded name of the interface is removed", () => {
  const recorded = namesIn(readFileSync(RECORDED_INTERFACE, "utf8"));
  expect(recorded).toContain("gauge quorate_controller_fault: fault");
  const current = namesIn(stableInterface());
  expect([...recorded].filter((name) => !current.has(name))).toEqual([]);
});
