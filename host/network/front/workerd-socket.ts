// A connection to a Unix socket of workerd.

import { Socket } from "node:net";

type Written = (error?: Error | null) => void;

/**
 * A socket that stays readable after a write fails because workerd has closed. workerd can respond
 * and close while a client is still sending, as when a request is too large. Node would destroy the
 * socket with the response unread, so we leave the failed write pending instead.
 *
 * Both methods belong to Node's documented "API for stream implementers".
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
