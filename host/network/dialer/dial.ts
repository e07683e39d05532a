// Opens a connection through the dialer, for the host's own requests.

import { connect, type Socket } from "node:net";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import {
  type ApiVersionRange,
  type DialRequest,
  type DialResult,
  PeerFailure,
} from "../../../workers/machine/dial.ts";
import { readHeader } from "../front/read-header.ts";

/** Closes the connection after `use`, or after `timeoutMs`. Rejects with a PeerFailure if the dialer reports one. */
export async function withConnection<T>(
  { dialerPath, timeoutMs }: { readonly dialerPath: string; readonly timeoutMs: number },
  { host, port, nodeId }: DialRequest,
  use: (socket: Socket, apiKeys: readonly ApiVersionRange[]) => Promise<T>,
): Promise<T> {
  const socket = connect({ path: dialerPath, signal: AbortSignal.timeout(timeoutMs) });
  socket.on("error", () => undefined);
  try {
    socket.write(encodeHeader({ host, port, nodeId }));
    const result = await readHeader<DialResult>(socket);
    if (result.kind === "failed") throw new PeerFailure(result.cause, result.detail);
    return await use(socket, result.apiKeys);
  } finally {
    socket.destroy();
  }
}
