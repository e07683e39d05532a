// `quorate snapshot`: lists, creates and downloads the snapshots of the active controller.

import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { createPrivateFolder, FILE_MODE } from "../secrets/private-files.ts";
import { tableLines } from "./table.ts";
import { type CommandOutput, dateOf } from "./token.ts";

export async function snapshotLines(client: QuorateClient): Promise<string[]> {
  const { value } = await client.snapshots.list().first();
  const rows = value.data.map((snapshot) => [
    snapshot.end_offset,
    snapshot.epoch,
    snapshot.size_bytes,
    `${dateOf(snapshot.created_timestamp_ms)} (${snapshot.reason})`,
    snapshot.deleted_timestamp_ms === null
      ? ""
      : `${dateOf(snapshot.deleted_timestamp_ms)} (${snapshot.deletion_reason})`,
  ]);
  return [
    ...(rows.length === 0
      ? ["No snapshots."]
      : tableLines(["END OFFSET", "EPOCH", "BYTES", "CREATED", "DELETED"], rows)),
    `The log starts at offset ${value.log_start_offset} and has ${value.log_size_bytes} bytes. The metadata can be read from offset ${value.oldest_readable_offset} on.`,
  ];
}

/** Only the end offset goes to stdout, so that a script can assign it to a variable. */
export async function createSnapshot(client: QuorateClient): Promise<CommandOutput> {
  const { end_offset: endOffset, name, size_bytes: size } = (await client.snapshots.create()).value;
  return {
    output: [String(endOffset)],
    notes: [
      `Snapshot ${name} has ${size} bytes and contains the records up to offset ${endOffset - 1}.`,
    ],
  };
}

/** Downloads a snapshot, given by its end offset or name; by default the latest one. The path of the file goes to stdout. */
export async function downloadSnapshot(
  client: QuorateClient,
  wanted: string | undefined,
  folder: string,
): Promise<CommandOutput> {
  const live = (await client.snapshots.list().all()).filter(
    ({ deletion_reason }) => deletion_reason === null,
  );
  if (live.length === 0)
    throw new Error("The active controller has no snapshot. Run `quorate snapshot create`.");
  const snapshot = live.findLast(({ name, end_offset }) =>
    [undefined, name, String(end_offset)].includes(wanted),
  );
  if (snapshot === undefined) {
    throw new Error(
      `Unknown or deleted snapshot ${wanted}. Allowed: ${live.map(({ end_offset }) => end_offset).join(", ")}.`,
    );
  }
  createPrivateFolder(folder);
  const path = join(folder, snapshot.name);
  const partial = `${path}.${process.pid}.part`;
  try {
    await writeFile(partial, client.snapshots.download(snapshot.name), {
      mode: FILE_MODE,
      flag: "wx",
    });
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  return { output: [path], notes: ["The file contains the secrets of the cluster."] };
}
