/** Backups, and the creation of a cluster from one (docs/operating/backup.md). The steps of a restore need the bootstrap token. */

import type {
  FinishRestoreRequest,
  RestoredCluster,
  RestoreProgress,
  UploadRestorePartRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import { chunksOf } from "../http/body.ts";
import type { CallOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

/** The first byte arrives when the controller has created its snapshot. */
const SNAPSHOT_WAIT_MS = 300_000;
const SILENCE_MS = 30_000;

export class BackupsArea extends Area {
  /** Yields the bytes of a backup file. The caller has to compare their number with the header of the file. */
  async *download(options: CallOptions = {}): AsyncGenerator<Uint8Array, void, undefined> {
    yield* chunksOf(
      await this.calls.open("downloadBackup", { waitMs: SNAPSHOT_WAIT_MS }, options),
      SILENCE_MS,
    );
  }

  /** Yields the snapshot and the whole log of one voter, for the recovery of a quorum without a leader. */
  async *downloadCopy(
    controllerId: number,
    options: CallOptions = {},
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const params = { controller_id: controllerId };
    yield* chunksOf(
      await this.calls.open("downloadControllerCopy", { params }, options),
      SILENCE_MS,
    );
  }

  /** The controllers of the deployment. Fails with status 409 if it has a cluster of another origin. */
  getRestore(restoreId: string, options: CallOptions = {}): Promise<ApiResponse<RestoreProgress>> {
    return this.calls.call("getRestore", { params: { restore_id: restoreId } }, options);
  }

  /** Sends the bytes of the checkpoint file that begin at `position` to all empty controllers. */
  uploadPart(
    restoreId: string,
    position: number,
    body: UploadRestorePartRequest,
    options: CallOptions = {},
  ): Promise<ApiResponse<null>> {
    const params = { restore_id: restoreId, position };
    return this.calls.call("uploadRestorePart", { params, body }, options);
  }

  /** Formats all controllers with the uploaded snapshot. */
  finishRestore(
    restoreId: string,
    body: FinishRestoreRequest,
    options: CallOptions = {},
  ): Promise<ApiResponse<RestoredCluster>> {
    return this.calls.call("finishRestore", { params: { restore_id: restoreId }, body }, options);
  }
}
