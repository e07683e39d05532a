// Downloads the logs of the controllers that a gateway reaches. That needs no leader, and is the only way on Cloudflare.

import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import * as v from "valibot";
import { QuorateError } from "../../../src/client/http/quorate-error.ts";
import type { QuorateClient } from "../../../src/client/quorate-client.ts";
import { COPY_HEADER } from "../../../workers/gateway/backup/controller-copy.ts";
import { explain } from "../../command/explain.ts";
import { checkpointBatches, fileBatches, firstLine } from "./batch-file.ts";
import type { MetadataCopy } from "./metadata-copy.ts";
import type { Workspace } from "./workspace.ts";

const UNAVAILABLE = 503;

/** The leader of the quorum behind a gateway; null if no majority confirms one. */
export async function confirmedLeader({ quorum }: QuorateClient) {
  const members = await quorum.listMembers().all();
  const roles = members.flatMap(({ state }) => state?.role ?? []);
  if (2 * roles.length <= members.length && !roles.includes("leader")) return null;
  try {
    return (await quorum.get()).value;
  } catch (error) {
    if (error instanceof QuorateError && error.status === UNAVAILABLE) return null;
    throw error;
  }
}

/** The copies of the controllers that respond with a log, and an error for each other one. */
export async function readRunningControllers(
  url: string,
  client: QuorateClient,
  workspace: Workspace,
): Promise<{ readonly copies: MetadataCopy[]; readonly errors: string[] }> {
  const copies: MetadataCopy[] = [];
  const errors: string[] = [];
  for (const { controller_id: id, state } of await client.quorum.listMembers().all()) {
    if (state === null || state.log_end_offset <= 0) {
      errors.push(
        `Controller ${id} ${state === null ? "does not respond" : "has no usable log"} at ${url}.`,
      );
      continue;
    }
    const path = workspace.newPath();
    try {
      await pipeline(client.backups.downloadCopy(id), createWriteStream(path, { mode: 0o600 }));
      copies.push(copyIn(path, url));
    } catch (error) {
      errors.push(`Cannot read controller ${id} at ${url}: ${explain(error)}`);
    }
  }
  return { copies, errors };
}

function copyIn(file: string, url: string): MetadataCopy {
  const { text, sizeBytes: start } = firstLine(file);
  const header = v.parse(v.pipe(v.string(), v.parseJson(), COPY_HEADER), text);
  const { size_bytes: sizeBytes = 0 } = header.snapshot ?? {};
  return {
    kind: "quorate",
    path: url,
    clusterId: header.cluster_id,
    node: { id: header.controller_id, directoryId: header.directory_id },
    end: { endOffset: header.end_offset, epoch: header.epoch },
    highestEpoch: header.highest_epoch,
    committedEndOffset: header.committed_end_offset,
    snapshot: header.snapshot && {
      id: { endOffset: header.snapshot.end_offset, epoch: header.snapshot.epoch },
      batches: () => checkpointBatches(file, start, sizeBytes),
    },
    batches: () => fileBatches(file, start + sizeBytes),
    bootstrapServers: header.bootstrap_servers,
    isAuthenticationRequired: header.is_authentication_required,
    isRunning: true,
  };
}
