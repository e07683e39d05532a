// A connection to a Unix socket of workerd.

import { Socket } from "node:net";

type Written = (error?: Error | null) => void;

/**
 * workerd can respond and close while a client is still sending, as for a body that is too large.
 * Node would destroy the socket at the failed write, with the response unread. Here that write
 * never completes, and the socket ends after its last byte. The two methods are those of Node's
 * "API for stream implementers".
 */
class WorkerdSocket extends Socket {
  override _write(chunk: unknown, encoding: BufferEncoding, written: Written): void {
    super._write(chunk, encoding, unlessClosed(written));
  }

  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], written: Written): void {
    super._writev?.(chunks, unlessClosed(written));
  }
}

function unlessClosed(written: Written): Written {
  return (error?: NodeJS.ErrnoException | null) => {
    if (error?.code !== "EPIPE" && error?.code !== "ECONNRESET") written(error);
  };
}

export function connectToWorkerd(path: string): Socket {
  return new WorkerdSocket().connect(path);
}
