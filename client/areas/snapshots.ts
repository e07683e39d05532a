/** The hand-written part of `client.snapshots`. */

import type { KafkaSnapshot } from "../generated/types.ts";
import { type ApiResponse, integerHeader } from "../http/api-response.ts";
import { chunksOf } from "../http/body.ts";
import type { CallOptions } from "../http/call-options.ts";
import { QuorateError } from "../http/quorate-error.ts";
import { SnapshotsEndpoints } from "./generated.ts";

const MAX_SILENCE_MS = 30_000;

export class SnapshotsArea extends SnapshotsEndpoints {
  /**
   * Creates a snapshot with all committed records, and waits until it is complete. `timeoutMs`
   * applies to each request.
   */
  async create(options: CallOptions = {}): Promise<ApiResponse<KafkaSnapshot>> {
    let endOffset: number | undefined;
    for (;;) {
      const response = await this.calls.call(
        "createSnapshot",
        { query: { end_offset: endOffset } },
        options,
      );
      if (response.value.snapshot !== null) return { ...response, value: response.value.snapshot };
      endOffset = response.value.end_offset;
    }
  }

  /**
   * Yields the bytes of a snapshot, as a checkpoint file that Kafka's tools can read.
   *
   * @throws {QuorateError} 404 if the active controller does not have this snapshot. If the
   * download is incomplete, the error's `status` is null.
   */
  async *download(
    name: string,
    options: CallOptions = {},
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const opened = await this.calls.open(
      "downloadSnapshot",
      { params: { snapshot_name: name } },
      options,
    );
    const size = integerHeader(opened.response.headers, "Quorate-Snapshot-Bytes");
    let received = 0;
    let cause: unknown;
    try {
      for await (const chunk of chunksOf(opened, MAX_SILENCE_MS)) {
        received += chunk.length;
        yield chunk;
      }
    } catch (error) {
      cause = error;
    }
    if (received === size) return;
    const message = `Incomplete snapshot: ${received} of ${size} bytes received. Download it again.`;
    throw new QuorateError(message, { status: null, errorCode: null, cause });
  }
}
