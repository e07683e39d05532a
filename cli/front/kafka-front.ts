// The front of a controller listener. workerd neither reveals client certificates nor reloads its own, so the host ends TLS.

import { type ConnectionHeader, encodeHeader } from "../../workers/bindings/stream-header.ts";
import { accept, type Front, type FrontOptions } from "./acceptor.ts";
import { forward } from "./forward.ts";
import { UnavailableResponses } from "./unavailable-response.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

/**
 * Listens, and forwards each connection to workerd after a `ConnectionHeader`. workerd's socket is a `tcp` socket whose service
 * has the entry point `KafkaEntrypoint` and the props `{"controllerId": id}`; all listeners can share it. Rejects if it cannot listen.
 */
export function startKafkaFront(options: FrontOptions): Promise<Front> {
  const unavailable = new UnavailableResponses();
  return accept(options, ({ socket, host, principal }) => {
    const workerd = connectToWorkerd(options.socketPath);
    const header: ConnectionHeader = { listener: options.listener, host, principal };
    workerd.write(encodeHeader(header));
    forward(socket, workerd, unavailable.watch(socket));
  });
}
