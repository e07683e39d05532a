/** The exit status of `quorate status`. */

import { execFile } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { MAIN } from "../../harness/command.ts";
import { Quorate } from "../../harness/quorate.ts";

test("quorate status exits with 0, 2, 3 and 69 as one controller after another is killed", async () => {
  const quorate = await Quorate.start();
  onTestFinished(() => quorate.close());
  const command = [MAIN, "status", "--url", quorate.controller(1).baseUrl];
  const status = () =>
    new Promise((resolve) => {
      execFile(process.execPath, command, (error, stdout) => {
        resolve([error?.code ?? 0, ...(stdout.match(/^Controller \d: [\w-]+/gm) ?? [])]);
      });
    });
  await expect.poll(status).toEqual([0]);
  await quorate.controller(3).kill();
  await expect.poll(status).toEqual([2, "Controller 3: controller-down"]);
  await quorate.controller(2).kill();
  await expect
    .poll(status)
    .toEqual([3, "Controller 2: controller-down", "Controller 3: controller-down"]);
  await quorate.controller(1).kill();
  expect(await status()).toEqual([69]);
});
