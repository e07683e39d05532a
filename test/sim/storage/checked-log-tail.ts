/** The log tail in memory. Reads are compared with the disk while the instance owns it. */

import type { Batch } from "../../../src/protocol/record-batch.ts";
import type { LogTail } from "../../../src/raft/storage/log-tail.ts";
import type { Disk } from "./disk.ts";
import { areEqual, broken, type WriteBehindOptions } from "./write-behind-options.ts";

export class CheckedLogTail {
  readonly #disk: Disk;
  readonly #instance: number;
  readonly #tail: LogTail;
  readonly #count: (what: string) => void;

  constructor(disk: Disk, instance: number, { code, limits, count }: WriteBehindOptions) {
    this.#disk = disk;
    this.#instance = instance;
    this.#tail = new code.LogTail(limits.tailBytes);
    this.#count = (what) => count(`write-behind: ${what}`);
  }

  append(batch: Batch): void {
    this.#tail.append(batch);
  }

  clear(): void {
    this.#count("tail truncated");
    this.#tail.clear();
  }

  /** Null when the tail does not reach back to `fromOffset`. */
  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array | null {
    const recent = this.#tail.read(fromOffset, maxBytes, endOffset);
    if (recent === null) {
      this.#count("tail too short");
      return null;
    }
    const bytes = Buffer.concat(recent);
    if (this.#disk.owner !== this.#instance) {
      this.#count("tail read by a stale instance");
      return new Uint8Array(bytes);
    }
    this.#count("tail read");
    const stored = this.#disk.log.read(fromOffset, maxBytes, endOffset);
    if (!areEqual(stored, bytes))
      broken(`the tail of the log from ${fromOffset} differs from the disk`);
    return new Uint8Array(bytes);
  }
}
