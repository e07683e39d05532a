// `quorate snapshot`: lists, creates and downloads the snapshots of the active controller.

import { existsSync } from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { tableLines } from "../../host/output/table.ts";
import { createPrivateFolder, FILE_MODE } from "../../host/storage/secrets/private-files.ts";
import { dateOf } from "../access/token.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { CommandError, ExitStatus } from "../command/exit-status.ts";
import type { Output } from "../command/output.ts";

export function addSnapshotCommands(program: Command): void {
  const snapshot = program.command("snapshot").description("list, create and download snapshots");
  addClientCommand(snapshot, "list", "list the snapshots of the active controller").action(
    run(listSnapshots),
  );
  addClientCommand(snapshot, "create", "create a snapshot and print its end offset").action(
    run(createSnapshot),
  );
  addClientCommand(
    snapshot,
    "download [end-offset]",
    "save a snapshot for Kafka's tools (default: the latest)",
  )
    .option("--to <folder>", "folder for the file", ".")
    .action(
      run((client, wanted: string | undefined, { to }: { to: string }) =>
        downloadSnapshot(client, wanted, to),
      ),
    );
}

async function listSnapshots(client: QuorateClient): Promise<Output> {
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
  const lines = [
    ...(rows.length === 0
      ? ["No snapshots."]
      : tableLines(["END OFFSET", "EPOCH", "BYTES", "CREATED", "DELETED"], rows)),
    `The log starts at offset ${value.log_start_offset} and has ${value.log_size_bytes} bytes. The metadata can be read from offset ${value.oldest_readable_offset} on.`,
  ];
  return { value: value.data, lines };
}

/** Only the end offset goes to stdout, so that a script can assign it to a variable. */
async function createSnapshot(client: QuorateClient): Promise<Output> {
  const { value } = await client.snapshots.create();
  const { end_offset: endOffset, name, size_bytes: size } = value;
  return {
    value,
    lines: [String(endOffset)],
    notes: [
      `Snapshot ${name} has ${size} bytes and contains the records up to offset ${endOffset - 1}.`,
    ],
  };
}

/**
 * Downloads a snapshot, given by its end offset or name; by default the latest one. The path of the
 * file goes to stdout.
 */
export async function downloadSnapshot(
  client: QuorateClient,
  wanted: string | undefined,
  folder: string,
): Promise<Output> {
  const live = (await client.snapshots.list().all()).filter(
    ({ deletion_reason }) => deletion_reason === null,
  );
  if (live.length === 0)
    throw new CommandError(
      "The active controller has no snapshot. Run `quorate snapshot create`.",
      ExitStatus.NOT_FOUND,
    );
  const snapshot = live.findLast(({ name, end_offset }) =>
    [undefined, name, String(end_offset)].includes(wanted),
  );
  if (snapshot === undefined) {
    throw new CommandError(
      `Unknown or deleted snapshot ${wanted}. Allowed: ${live.map(({ end_offset }) => end_offset).join(", ")}.`,
      ExitStatus.NOT_FOUND,
    );
  }
  createPrivateFolder(folder);
  const path = join(folder, snapshot.name);
  const partial = `${path}.${process.pid}.part`;
  try {
    await writeFile(partial, client.snapshots.download(snapshot.name), {
      mode: FILE_MODE,
      flag: "wx",
      flush: true,
    });
    // The name is only an offset and an epoch, which another cluster can have too.
    if (existsSync(path) && !(await readFile(path)).equals(await readFile(partial)))
      throw new Error(`${path} exists with other content. Choose another folder with --to.`);
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  return {
    value: { ...snapshot, path },
    lines: [path],
    notes: ["The file contains the secrets of the cluster."],
  };
}
