import { chunksOf } from "../http/body.ts";
import type { CallOptions } from "../http/call-options.ts";
import { BackupsEndpoints } from "./generated.ts";

/** The first byte arrives when the controller has created its snapshot. */
const SNAPSHOT_WAIT_MS = 300_000;
const SILENCE_MS = 30_000;

export class BackupsArea extends BackupsEndpoints {
  /**
   * Yields the bytes of a backup file. The caller has to compare their number with the header of
   * the file.
   */
  async *download(options: CallOptions = {}): AsyncGenerator<Uint8Array, void, undefined> {
    yield* chunksOf(
      await this.calls.open("downloadBackup", { waitMs: SNAPSHOT_WAIT_MS }, options),
      SILENCE_MS,
    );
  }

  /**
   * Yields the snapshot and the whole log of one voter, for the recovery of a quorum without a
   * leader.
   */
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
}
