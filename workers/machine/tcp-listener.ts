// Accepts Kafka connections over TCP on a local host, and forwards each to a controller's Durable
// Object. workerd's configuration says which controller a socket belongs to.

import { WorkerEntrypoint } from "cloudflare:workers";
import { localController } from "../bindings/controller-stub.ts";
import type { Env, KafkaSocketProps } from "../bindings/env.ts";
import { FRONT_ADDRESS, pipe } from "../controller/connections/kafka-socket.ts";

const UNKNOWN_ADDRESS = "unknown:1";

/**
 * A separate entry point for the Kafka sockets. On the default entry point, `connect` would also
 * receive unauthenticated CONNECT requests from the HTTP port.
 */
export class KafkaEntrypoint extends WorkerEntrypoint<Env, KafkaSocketProps> {
  override async connect(socket: Socket): Promise<void> {
    const { controllerId, isBehindFront } = this.ctx.props;
    try {
      const { remoteAddress } = await socket.opened;
      const address = isBehindFront ? FRONT_ADDRESS : (remoteAddress ?? UNKNOWN_ADDRESS);
      // The stub determines the destination and ignores the address argument, which the object
      // reads as its local address. That is the only way to tell the object the address of the
      // client.
      await pipe(socket, localController(this.env, controllerId).connect(address));
    } catch {
      // After a reset by either side, or an aborted object, the client reconnects.
    }
    await socket.close().catch(() => undefined);
  }
}
