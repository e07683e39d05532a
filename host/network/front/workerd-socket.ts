// A connection to a Unix socket of workerd.

import { Socket } from "node:net";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";

type Written = (error?: Error | null) => void;

/**
 * workerd can respond and close while a client is still sending, as for a body that is too large. Node would destroy the socket
 * at the failed write, with the response unread. Here that write never completes, and the socket ends after its last byte.
 */
class WorkerdSocket extends Socket {
  /** For a Kafka connection: called at `AUTHENTICATED_FRAME`, which the reader does not get. */
  onAuthenticated: (() => void) | null = null;
  /** Calls `write` when workerd may get further bytes. */
  inTurn = (write: () => void): void => write();
  /** The bytes of the current frame that have not arrived. */
  #missingBytes = 0;
  #partialLength = Buffer.alloc(0);

  override push(chunk: Buffer | null): boolean {
    if (chunk === null || this.onAuthenticated === null) return super.push(chunk);
    const isSplit = this.#partialLength.length > 0;
    const bytes = isSplit ? Buffer.concat([this.#partialLength, chunk]) : chunk;
    let at = this.#missingBytes;
    for (; at + PREFIX_BYTES <= bytes.length; at += PREFIX_BYTES + bytes.readUInt32BE(at)) {
      if (bytes.readUInt32BE(at) > 0) continue;
      this.onAuthenticated();
      this.onAuthenticated = null;
      return super.push(Buffer.concat([bytes.subarray(0, at), bytes.subarray(at + PREFIX_BYTES)]));
    }
    this.#missingBytes = Math.max(at - bytes.length, 0);
    this.#partialLength = Buffer.from(bytes.subarray(at));
    return super.push(bytes.subarray(0, at));
  }

  override _write(chunk: unknown, encoding: BufferEncoding, written: Written): void {
    this.inTurn(() => super._write(chunk, encoding, unlessClosed(written)));
  }

  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], written: Written): void {
    this.inTurn(() => super._writev?.(chunks, unlessClosed(written)));
  }
}

function unlessClosed(written: Written): Written {
  return (error?: NodeJS.ErrnoException | null) => {
    if (error?.code !== "EPIPE" && error?.code !== "ECONNRESET") written(error);
  };
}

export function connectToWorkerd(path: string): WorkerdSocket {
  return new WorkerdSocket().connect(path);
}
