// Forwards accepted TCP connections to a controller, which is selected by the local port or by the props of the socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import { localController } from "../bindings/controller-stub.ts";
import { type Env, isControllerId } from "../bindings/env.ts";
import { FRONT_ADDRESS } from "./kafka-socket.ts";

const UNKNOWN_ADDRESS = "unknown:1";

/** From the configuration of workerd's socket, so no client can set them. */
interface SocketProps {
  /** Set for the Unix socket behind the front of a host, which has no port. Its connections begin with a `ConnectionHeader`. */
  readonly controllerId?: number;
}

/**
 * Serves the Kafka ports only. As a handler of the default entry point, it would also get the CONNECT requests of the HTTP port,
 * which have passed no authentication.
 */
export class KafkaEntrypoint extends WorkerEntrypoint<Env, SocketProps> {
  override connect(socket: Socket): Promise<void> {
    return acceptTcp(socket, this.env, this.ctx.props);
  }
}

/** Connects an accepted socket to its controller until one side closes. */
async function acceptTcp(socket: Socket, env: Env, props: SocketProps): Promise<void> {
  try {
    const { localAddress, remoteAddress } = await socket.opened;
    const port = localAddress?.slice(localAddress.lastIndexOf(":") + 1) ?? "";
    const controllerId = props.controllerId ?? env.KAFKA_PORTS?.[port] ?? Number.NaN;
    if (!isControllerId(controllerId)) return await socket.close();
    const address = props.controllerId === undefined ? remoteAddress : FRONT_ADDRESS;
    // The stub determines the destination and ignores the address argument, which the object reads as its local address.
    // That is the only way to tell the object the address of the client.
    const controller = localController(env, controllerId).connect(address ?? UNKNOWN_ADDRESS);
    const toController = socket.readable.pipeTo(controller.writable);
    const toClient = controller.readable.pipeTo(socket.writable);
    // The client still gets its responses after it has closed its side, but cannot keep a connection that the controller ends.
    await Promise.race([toClient, toController.then(() => toClient)]);
  } catch {
    // A reset by either side, or an aborted object: the client reconnects.
  }
  await socket.close().catch(() => undefined);
}
