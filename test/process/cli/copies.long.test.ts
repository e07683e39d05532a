/** `quorate controller` on a restored folder, and on the clone of a running controller's folder. */

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { HostedController, startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

/**
 * A quorum of three, and a copy of the folder of its last controller from before the last changes.
 */
async function withCopy() {
  const folder = testFolder();
  const quorum = await startControllers({ folder, ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const original = quorum.controllers[2]!;
  const client = new QuorateClient({ url: quorum.controllers[0].baseUrl });
  const quotas = [{ name: "producer_byte_rate", value: 1024 }] as const;
  await client.quotas.alter({ entity: { user: "before" }, quotas: [...quotas] });
  await original.stop();
  const copy = new HostedController(3, join(folder, "copy"), await freePorts(2));
  cpSync(original.directory, copy.directory, { recursive: true });
  await original.start();
  await client.quotas.alter({ entity: { user: "after" }, quotas: [...quotas] });
  // A transfer ends only when the successor has acknowledged the whole log.
  for (const id of [1, 3, 1]) await client.quorum.transferLeadership(id);
  return { original, copy };
}

test("a restored folder is reported and repaired", async () => {
  const { original, copy } = await withCopy();
  await original.stop("SIGKILL");
  rmSync(original.directory, { recursive: true });
  cpSync(copy.directory, original.directory, { recursive: true });
  await original.start();
  expect((await original.waitFor("storage-copied")).detail).toMatch(/^copy: the log ends at/);
  await original.waitFor("fault-cleared", { fault: "storage-copied" });
});

test("a clone stays out while the original runs, and replaces it afterwards", async () => {
  const { original, copy } = await withCopy();
  const properties = readFileSync(original.file, "utf8")
    .replace(new RegExp(`^(listeners=.*)${original.port}`, "m"), `$1${copy.port}`)
    .replace(`:${original.httpPort}`, `:${copy.httpPort}`)
    .replace(original.directory, copy.directory);
  writeFileSync(copy.file, properties);
  onTestFinished(async () => void (await copy.stop("SIGKILL")));
  await copy.start();
  const detail = `copy: the original of this controller runs at ${original.address}`;
  await copy.waitFor("storage-copied", { detail });
  expect([copy.events("fault-cleared"), original.events("storage-copied")]).toEqual([[], []]);
  await original.stop();
  await copy.waitFor("fault-cleared", { fault: "storage-copied" });
});
