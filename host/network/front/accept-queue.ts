// The backlog of the kernel is not fair: one address can fill it, and keep all others out. So a listener empties it with little work
// for each connection, into a queue in which addresses take turns. A connection gets its socket only in its turn.

import type { Server, Socket } from "node:net";
import { FairConnectionLimit } from "../../../src/limits/fair-connection-limit.ts";
import type { Path } from "../../../src/limits/fair-tree.ts";
import { hostOfPeer, Origin } from "../tls/origin.ts";
import { dataTurns, onAccepted } from "../tls/turns.ts";
import { AcceptedSocket } from "./accepted-socket.ts";

/** All clients of a full HTTP listener can connect at once. */
export const MAX_QUEUED = 2500;

export interface Accepted {
  readonly tcp: Socket;
  /** The client's IP address. */
  readonly host: string;
  readonly origin: Origin;
}

/** Node's handle of a TCP connection. */
interface Handle {
  getpeername(result: { address?: string }): number;
  close(): void;
}

/** Node's module `cluster` takes the connections of a server in the same way. A failed accept has no handle. */
interface Listening {
  readonly _handle: { onconnection(errno: number, handle?: Handle): void };
}

interface Queued {
  readonly handle: Handle;
  readonly path: Path;
  readonly step: () => void;
}

/** Passes the connections of a listening server to `serve`, each in its turn. The server no longer emits "connection". */
export function acceptInTurns(server: Server, serve: (accepted: Accepted) => void): void {
  const limit = new FairConnectionLimit<Queued>(MAX_QUEUED, "connections");

  function enqueue(handle: Handle, host: string): void {
    const origin = new Origin(host);
    const step = (): void => {
      limit.remove(queued);
      if (server.listening) serve({ tcp: new AcceptedSocket(handle, origin), host, origin });
      else handle.close();
    };
    const queued: Queued = { handle, path: origin.path, step };
    const evicted = limit.add(queued)?.connection;
    // The reads of an address must not wait behind its new connections.
    if (evicted !== queued) dataTurns.add(["new", ...queued.path], step);
    if (evicted === undefined) return;
    dataTurns.remove(evicted.step);
    evicted.handle.close();
  }

  (server as unknown as Listening)._handle.onconnection = (_errno, handle) => {
    if (handle === undefined) return;
    onAccepted();
    const host = hostOf(handle);
    if (host === null) handle.close();
    else enqueue(handle, host);
  };
}

/** Null for a connection that was reset before it was accepted. */
function hostOf(handle: Handle): string | null {
  const peer: { address?: string } = {};
  handle.getpeername(peer);
  return hostOfPeer(peer.address);
}
