// Opens a connection through the dialer, for the host's own requests.

import { connect, type Socket } from "node:net";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import {
  type ApiVersionRange,
  type DialRequest,
  type DialResult,
  isLasting,
  PeerFailure,
} from "../../../workers/machine/dial.ts";
import { readHeader } from "../front/read-header.ts";

/**
 * How many connections we try in order to reach every controller behind one bootstrap name. The
 * name may have several addresses, or lead to a round-robin load balancer.
 */
export const BOOTSTRAP_TURNS = 10;
/**
 * An attempt that fails after this long counts as a timeout. The actual timeouts are all longer.
 */
const SILENCE_MS = 2000;

/**
 * Calls `attempt` for each address behind a bootstrap name until it succeeds. Gives up early if
 * `isOver` returns true, an attempt times out, or the server refuses this client. Rejects with the
 * last failure.
 */
export async function inTurns<T>(
  { host, port }: DialRequest,
  attempt: (request: DialRequest) => Promise<T>,
  isOver: () => boolean,
): Promise<T> {
  for (let turn = 0; ; turn++) {
    const startMs = performance.now();
    try {
      return await attempt({ host, port, turn });
    } catch (error) {
      const isSilent = performance.now() - startMs >= SILENCE_MS;
      const isRefused = error instanceof PeerFailure && isLasting(error);
      if (isOver() || isSilent || isRefused || turn + 1 === BOOTSTRAP_TURNS) throw error;
    }
  }
}

/**
 * Closes the connection after `use`, or after `timeoutMs`. Rejects with a PeerFailure if the dialer
 * reports one.
 */
export async function withConnection<T>(
  { dialerPath, timeoutMs }: { readonly dialerPath: string; readonly timeoutMs: number },
  { host, port, nodeId, turn, isExact }: DialRequest,
  use: (socket: Socket, apiKeys: readonly ApiVersionRange[]) => Promise<T>,
): Promise<T> {
  const socket = connect({ path: dialerPath, signal: AbortSignal.timeout(timeoutMs) });
  socket.on("error", () => undefined);
  try {
    socket.write(encodeHeader({ host, port, nodeId, turn, isExact }));
    const result = await readHeader<DialResult>(socket);
    if (result.kind === "failed") throw new PeerFailure(result.cause, result.detail);
    return await use(socket, result.apiKeys);
  } finally {
    socket.destroy();
  }
}
