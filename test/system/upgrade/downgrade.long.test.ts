/**
 * The current build runs on the data of a newer one, which has used a record that the current one
 * does not know.
 */

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MAIN } from "../../harness/command.ts";
import { copyWithNewRecord, startQuorumOf } from "../../harness/previous-build.ts";
import { testFolder } from "../../support/command.ts";
import { FEATURE_PROPERTIES, useEveryFeature } from "../../support/formats/every-feature.ts";
import { expectFeatures } from "../../support/formats/expect-features.ts";
import { runQuorate } from "../../support/recovery.ts";

const FAULT = "Controller 1: build-outdated. The metadata was written by a newer build";
const REASON = "an extension record with key 99 was written by a newer build";

async function expectOutput(args: readonly string[], status: number, text: string): Promise<void> {
  const result = await runQuorate(...args);
  expect(result).toEqual({ status, output: expect.stringContaining(text) });
}

test("every command names the newer build, which then continues on the same data", async () => {
  const folder = testFolder();
  const { program } = copyWithNewRecord(testFolder());
  const { hosted, quorate } = await startQuorumOf(program, {
    folder,
    properties: FEATURE_PROPERTIES,
  });
  const [controller] = hosted;
  onTestFinished(() => quorate.controller(1).kill());
  const url = `--url=${controller.baseUrl}`;
  const backUp = (name: string) => expectOutput(["backup", join(folder, name), url], 0, "Saved");
  const restore = (name: string) => [
    "restore",
    join(folder, name),
    `--data=${join(folder, "restored")}`,
    "--accept=unverified,source-running",
  ];
  await backUp("before");
  await useEveryFeature(quorate);
  await backUp("with");
  await expectOutput(restore("with"), 1, `${REASON}. It is not damaged. Update Quorate`);

  await quorate.controller(1).kill();
  controller.program = MAIN;
  await controller.start();
  expect((await controller.waitFor("build-outdated")).detail).toContain(REASON);
  await expectOutput(["status", url], 3, FAULT);
  await expectOutput(["verify", url], 1, FAULT);
  await expectOutput(["recover", controller.baseUrl, `--data=${testFolder()}`], 1, FAULT);
  await controller.stop();
  await expectOutput(
    ["verify", `--data=${controller.directory}`],
    2,
    `unavailable  -       Cannot check it: ${REASON}.`,
  );
  await expectOutput(
    ["recover", join(folder, "before"), `--config=${controller.file}`, "--execute"],
    1,
    REASON,
  );

  controller.program = program;
  await quorate.controller(1).restart();
  await expectFeatures(quorate.client());
  await quorate.client().policies.delete("production");
  await backUp("without");
  await expectOutput([...restore("without"), "--execute"], 0, "Wrote all controllers");
}, 600_000);
