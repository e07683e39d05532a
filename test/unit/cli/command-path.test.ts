/** A new terminal finds the `quorate` command without npx. */

import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ENV_FILE, publishDeployment, RUN_FOLDER } from "../../../cli/command/local-deployment.ts";
import { ROOT, testFolder } from "../../support/command.ts";

test("the file that npm start writes for shells provides the command, and exports no token", () => {
  const cwd = process.cwd();
  process.chdir(testFolder());
  onTestFinished(() => process.chdir(cwd));
  mkdirSync(RUN_FOLDER, { recursive: true });
  publishDeployment({ url: "http://127.0.0.1:8787", token: "kr_a" }, "id");

  const script = `. ${ENV_FILE}; command -v quorate; echo $QUORATE_TOKEN; env | grep -c QUORATE_ || :`;
  const output = execFileSync("sh", ["-ec", script], { env: { PATH: "/usr/bin:/bin" } });
  expect(output.toString()).toBe(`${join(ROOT, "ops/quorate")}\nkr_a\n0\n`);
});
