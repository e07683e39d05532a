/** The hand-written part of `client.backups`: downloads that are streamed. */

import { chunksOf } from "../http/body.ts";
import type { CallOptions } from "../http/call-options.ts";
import { BackupsEndpoints } from "./generated.ts";

/** The first byte of a backup arrives only after the controller has created a snapshot. */
const SNAPSHOT_WAIT_MS = 300_000;
const SILENCE_MS = 30_000;

export class BackupsArea extends BackupsEndpoints {
  /**
   * Yields the bytes of a backup file: one line of JSON, followed by a checkpoint file of
   * `size_bytes` bytes. Check that size yourself, because a download can end early without an
   * error. Throws if the connection fails, or if no bytes arrive for 30 s.
   */
  async *download(options: CallOptions = {}): AsyncGenerator<Uint8Array, void, undefined> {
    yield* chunksOf(
      await this.calls.open("downloadBackup", { waitMs: SNAPSHOT_WAIT_MS }, options),
      SILENCE_MS,
    );
  }

  /**
   * Yields one voter's snapshot and its whole log, which `quorate recover` needs when the quorum
   * has no leader. Throws if the connection fails, or if no bytes arrive for 30 s.
   *
   * @throws {QuorateError} 404 if the controller is not a voter.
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
