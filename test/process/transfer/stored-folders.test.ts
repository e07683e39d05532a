/** The data folders and the registry of each release open whole. */

import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { MAIN, ROOT, testFolder } from "../../support/command.ts";
import {
  recordedContents,
  revisionsWithFolders,
  unpackFolder,
} from "../../support/formats/recorded-folders.ts";
import { FOLDER_KINDS, readContents, runOnFolder } from "../../support/formats/sample-folders.ts";

describe.each(revisionsWithFolders())("the data of %s", (revision) => {
  test.each(FOLDER_KINDS)("the folder %s serves what its own build served", async (kind) => {
    const cwd = testFolder();
    unpackFolder(revision, kind, join(cwd, "data"));
    const running = await runOnFolder({ kind, build: ROOT, program: MAIN, cwd });
    onTestFinished(running.stop);
    expect(await readContents(running)).toMatchObject(recordedContents(revision, kind) as object);
    await running.client.topicConfigs.set("orders", "retention.ms", "1000");
    await running.owner?.registry.undelete("deleted");
  });
});
