// How `quorate dev` finds Wrangler.

import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, onTestFinished, test } from "vitest";
import { wranglerPath } from "../../../cli/deploy/wrangler.ts";
import { testFolder } from "../../support/command.ts";

test("an installed Wrangler is used only in a folder with a wrangler.toml", () => {
  const previous = process.cwd();
  process.chdir(testFolder());
  onTestFinished(() => process.chdir(previous));
  expect(wranglerPath).toThrow(
    "This command needs Wrangler, and a wrangler.toml in the current folder.",
  );
  writeFileSync("wrangler.toml", "");
  expect(wranglerPath()).toBe(createRequire(import.meta.url).resolve("wrangler"));
});
