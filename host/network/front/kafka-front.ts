// The front of a controller listener. workerd neither reveals client certificates nor reloads its own, so the host ends TLS.

import { connect, type Socket } from "node:net";
import { FairConnectionLimit } from "../../../src/limits/fair-connection-limit.ts";
import type { Path } from "../../../src/limits/fair-tree.ts";
import { type ConnectionHeader, encodeHeader } from "../../../workers/bindings/stream-header.ts";
import { accept, type Front, type FrontOptions } from "./acceptor.ts";
import { forward } from "./forward.ts";
import { TurnWindow, WINDOW_SIZE } from "./turn-window.ts";
import { UnavailableResponses } from "./unavailable-response.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

/** The connections that wait for their turn. The Worker cannot evict them, because it does not know them yet. */
export const MAX_WAITING = 1000;
/** For the reads of unauthenticated connections. A login needs four of them before new connections evict it. */
export const READ_WINDOW_SIZE = 4 * WINDOW_SIZE;
/** No lost probe may keep all clients out. */
const PROBE_TIMEOUT_MS = 2000;

interface Waiting {
  readonly socket: Socket;
  readonly path: Path;
}

/**
 * Listens, and forwards each connection to workerd after a `ConnectionHeader`. workerd's socket is a `tcp` socket whose service
 * has the entry point `KafkaEntrypoint` and the props `{"controllerId": id}`; all listeners can share it. Rejects if it cannot listen.
 */
export function startKafkaFront(options: FrontOptions): Promise<Front> {
  const unavailable = new UnavailableResponses();
  const waiting = new FairConnectionLimit<Waiting>(MAX_WAITING, "unauthenticated");
  const window = new TurnWindow((done) => probe(options.socketPath, done));
  const reads = new TurnWindow((done) => probe(options.socketPath, done), READ_WINDOW_SIZE);
  return accept(options, ({ socket, host, origin, principal }) => {
    const entry: Waiting = { socket, path: origin.path };
    socket.on("error", () => undefined).once("close", () => waiting.remove(entry));
    waiting.add(entry)?.connection.socket.destroy();
    window.inTurn({ owner: origin, socket }, () => {
      waiting.remove(entry);
      const workerd = connectToWorkerd(options.socketPath);
      if (principal === null) workerd.onAuthenticated = () => origin.onAuthenticated();
      const header: ConnectionHeader = {
        listener: options.listener,
        host,
        principal,
        path: origin.path,
      };
      workerd.write(encodeHeader(header));
      workerd.inTurn = (write) =>
        origin.isAuthenticated ? write() : reads.inTurn({ owner: origin, socket: workerd }, write);
      forward(socket, workerd, {
        closeUnanswered: unavailable.watch(socket),
        inTurn: (run) => window.inTurn({ owner: origin, socket: workerd }, run),
      });
    });
  });
}

/** The Worker closes a connection that ends before its header. */
function probe(socketPath: string, done: () => void): void {
  connect({ path: socketPath, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })
    .on("error", () => undefined)
    .once("close", done)
    .end()
    .resume();
}
