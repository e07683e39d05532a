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
 * So many connections reach each controller behind a name with several addresses, or behind a load
 * balancer that takes turns.
 */
export const BOOTSTRAP_TURNS = 10;
/** Less than the timeouts of the dialer and of its users. */
const SILENCE_MS = 2000;

/**
 * Calls `attempt` with the addresses behind a bootstrap name until it succeeds, or `isOver`.
 * Rejects with the last failure. A timeout or a refusal of this client also ends the attempts.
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
