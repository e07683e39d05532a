/** The data folders and the registry of each release open whole. */

import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { replay } from "../../../host/restore/replay.ts";
import { readDataFolder } from "../../../host/restore/sources/data-folder.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { AclOperation, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import { allows, decidingRule } from "../../../src/state/acls/standard-authorizer.ts";
import { MAIN, ROOT, testFolder } from "../../support/command.ts";
import {
  recordedContents,
  revisionsWithFolders,
  unpackFolder,
} from "../../support/formats/recorded-folders.ts";
import {
  FOLDER_KINDS,
  type FolderKind,
  PROPERTIES,
  READ_ORDERS,
  readContents,
  runOnFolder,
  type SampleRun,
} from "../../support/formats/sample-folders.ts";

/** Starts the current build on a recorded folder. */
async function open(revision: string, kind: FolderKind, more: Partial<SampleRun> = {}) {
  const cwd = testFolder();
  unpackFolder(revision, kind, join(cwd, "data"));
  const running = await runOnFolder({ kind, build: ROOT, program: MAIN, cwd, ...more });
  onTestFinished(running.stop);
  return running;
}

describe.each(revisionsWithFolders())("the data of %s", (revision) => {
  test.each(FOLDER_KINDS)("the folder %s serves what its own build served", async (kind) => {
    // `quorate controller` follows its file, and the first release has stored no values.
    const keeps = kind !== "metadata-directory" && revision !== "40df7dbd";
    const running = await open(revision, kind, keeps ? { properties: {} } : {});
    const { client, owner } = running;
    expect(await readContents(running)).toMatchObject(recordedContents(revision, kind) as object);
    await expect(client.topics.delete("orders")).rejects.toThrow("TOPIC_DELETION_DISABLED");
    const [voter] = (await client.quorum.diagnostics()).value.voters;
    expect(voter?.probe?.properties).toEqual(
      expect.arrayContaining(Object.entries(PROPERTIES).map(([name, value]) => ({ name, value }))),
    );
    await client.topicConfigs.set("orders", "retention.ms", "1000");
    await owner?.registry.undelete("deleted");
  });
});

describe("an ACL that e007e3e2 has stored for the host ::1", () => {
  test("denies a client with that address", () => {
    const data = testFolder();
    unpackFolder("e007e3e2", "metadata-directory", data);
    const workspace = new Workspace();
    onTestFinished(() => workspace.remove());
    const { view } = replay(readDataFolder(data, workspace).copies[0]!, workspace);
    const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
    const action = {
      resourceType: ResourceType.TOPIC,
      resourceName: "orders",
      operation: AclOperation.READ,
    };
    const mayRead = (host: string) =>
      allows(decidingRule(view, settings, { principal: "User:alice", host }, action));
    expect(["0:0:0:0:0:0:0:1", "127.0.0.1"].map(mayRead)).toEqual([false, true]);
  });

  test("is listed and deleted by that text", async () => {
    const { client } = await open("e007e3e2", "metadata-directory");
    const hosts = async () => (await client.acls.search().all()).map(({ host }) => host).sort();
    expect(await hosts()).toEqual(["*", "::1"]);
    await client.acls.delete({ ...READ_ORDERS, host: "::1", permission: "DENY" });
    expect(await hosts()).toEqual(["*"]);
  });
});
