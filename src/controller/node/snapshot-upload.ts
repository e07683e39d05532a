/**
 * Receives the snapshot from which an unformatted controller is restored. The snapshot stays
 * unfinished until the transaction that formats the controller, so an interrupted restore leaves an
 * empty controller.
 */

import { assert } from "../../base/assert.ts";
import { attempt, MalformedError } from "../../base/malformed-error.ts";
import { NO_ELECTION } from "../../raft/storage/election-store.ts";
import { Snapshots } from "../../raft/storage/snapshots.ts";
import { firstTokenRecord } from "../active/activation.ts";
import type { ApiFailure } from "../call-data/api.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { SnapshotChunk } from "../call-data/restore.ts";
import { takeoverBatches } from "../migration/restore/takeover.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import { refused } from "./formatting.ts";

interface Upload {
  readonly key: string;
  readonly writer: ReturnType<Snapshots["begin"]>;
  sizeBytes: number;
}

const MISSING_CHUNKS = "Parts of the snapshot are missing. Upload it again from position 0.";

export interface Uploaded {
  readonly kind: "uploaded";
  readonly sizeBytes: number;
}

export class SnapshotUpload {
  readonly #stores: NodeStores;
  #upload: Upload | null = null;

  constructor(stores: NodeStores) {
    this.#stores = stores;
  }

  /**
   * Stores a chunk, skipping any bytes that have already arrived. The first chunk of a different
   * snapshot replaces the current upload. A gap or invalid bytes are refused with INVALID_REQUEST.
   */
  append(chunk: SnapshotChunk, nowMs: number): Uploaded | ApiFailure {
    assert(this.#stores.formats.load() === null, "Cannot restore into a formatted controller");
    const key = keyOf(chunk);
    if (this.#upload?.key !== key && chunk.position === 0) {
      this.#discard();
      const snapshots = new Snapshots(this.#stores.snapshots);
      const writer = snapshots.begin(chunk.snapshotId, "restored", nowMs);
      this.#upload = { key, writer, sizeBytes: 0 };
    }
    const upload = this.#upload;
    if (upload?.key !== key || chunk.position > upload.sizeBytes) return refused(MISSING_CHUNKS);
    const bytes = chunk.bytes.subarray(upload.sizeBytes - chunk.position);
    const problem = this.#write(() => upload.writer.append(bytes));
    if (problem !== null) return refused(problem);
    upload.sizeBytes += bytes.length;
    return { kind: "uploaded", sizeBytes: upload.sizeBytes };
  }

  /**
   * Ends the upload, in the transaction that stores `document`. With `usesUpload` the log starts at
   * the snapshot; otherwise the snapshot is deleted. Returns the reason why the controller cannot
   * be formatted, or null.
   */
  end(document: FormatDocument, usesUpload: boolean): string | null {
    const { restore, accessToken, controllers } = document;
    if (restore === undefined || !usesUpload) {
      this.#discard();
      return null;
    }
    const upload = this.#upload;
    if (upload?.key !== keyOf(restore)) return MISSING_CHUNKS;
    const problem = this.#write(() => upload.writer.finish());
    if (problem !== null) return problem;
    this.#upload = null;
    const { log, elections } = this.#stores;
    const tokens = accessToken === null ? [] : [firstTokenRecord(accessToken, restore.timestampMs)];
    log.reset(restore.snapshotId);
    for (const batch of takeoverBatches(restore, controllers, tokens)) log.append(batch);
    log.flush();
    elections.save({ ...NO_ELECTION, leaderEpoch: restore.epoch });
    return null;
  }

  #write(step: () => unknown): string | null {
    const result = attempt(step);
    if (!(result instanceof MalformedError)) return null;
    this.#discard();
    return `Invalid snapshot: ${result.message}.`;
  }

  #discard(): void {
    this.#upload?.writer.abort();
    this.#upload = null;
  }
}

function keyOf({ restoreId, snapshotId }: Pick<SnapshotChunk, "restoreId" | "snapshotId">): string {
  return `${restoreId} ${snapshotId.endOffset} ${snapshotId.epoch}`;
}
