/** `quorate --version`. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { quorate, ROOT } from "../../support/command.ts";

test("quorate --version prints the version of the package", () => {
  const { version } = JSON.parse(readFileSync(`${ROOT}/package.json`, "utf8"));
  expect(quorate(["--version"])).toEqual({ status: 0, stdout: version, stderr: "" });
});
