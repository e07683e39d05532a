// Forwards accepted TCP connections to a controller, which is selected by the local port or by the props of the socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import { ErrorCode } from "../../src/base/error-code.ts";
import { encodeCallError } from "../../src/protocol/controller-call.ts";
import { controllerStub, localController } from "../bindings/controller-stub.ts";
import { type Env, isControllerId } from "../bindings/env.ts";
import { LOOPBACK } from "../bindings/voter-listeners.ts";
import { newestView } from "../bindings/voter-view.ts";
import { FIRST_CORRELATION_ID } from "../transport/dialed-connection.ts";
import { FRONT_ADDRESS, pipe, VOTER_ADDRESS } from "./kafka-socket.ts";
import { errorText } from "./log.ts";

const UNKNOWN_ADDRESS = "unknown:1";

/** From the configuration of workerd's socket, so no client can set them. */
interface SocketProps {
  /** Set for the Unix socket behind the front of a host, which has no port. Its connections begin with a `ConnectionHeader`. */
  readonly controllerId?: number;
  /** Set for a Unix socket to which `quorate start` forwards this port. */
  readonly port?: number;
}

/**
 * Serves the Kafka ports only. As a handler of the default entry point, it would also get the CONNECT requests of the HTTP port,
 * which have passed no authentication.
 */
export class KafkaEntrypoint extends WorkerEntrypoint<Env, SocketProps> {
  override connect(socket: Socket): Promise<void> {
    const { env, ctx } = this;
    return serve(socket, async () => {
      const { localAddress, remoteAddress } = await socket.opened;
      const port = ctx.props.port ?? Number(localAddress?.slice(localAddress.lastIndexOf(":") + 1));
      const controllerId = ctx.props.controllerId ?? controllerAt(env, port) ?? Number.NaN;
      if (!isControllerId(controllerId)) return;
      // The host starts each controller through its port. The known voters can come from an old copy of a sole voter, which
      // would lead alone if the others did not start.
      const ownerId = env.KAFKA_PORTS?.[port] ?? controllerId;
      if (ownerId !== controllerId)
        await controllerStub(env, ownerId)
          ?.reads([])
          .catch(() => undefined);
      const client = ctx.props.port === undefined ? remoteAddress : `${LOOPBACK}:1`;
      const address = ctx.props.controllerId === undefined ? client : FRONT_ADDRESS;
      await forward(socket, localController(env, controllerId), address ?? UNKNOWN_ADDRESS);
    });
  }
}

/** The voter with a port. The port of a removed voter leads to any other, because brokers have it as a bootstrap server. */
function controllerAt(env: Env, port: number): number | undefined {
  const configuredId = env.KAFKA_PORTS?.[port];
  const voters = newestView(env)?.endpoints;
  if (voters === undefined || env.CONTROLLER_ID !== undefined) return configuredId;
  const owners = voters.filter((voter) => voter.port === port);
  // Another host name can lead to any port of this machine.
  const voter =
    owners.find(({ host }) => host === LOOPBACK) ??
    voters.find(({ id }) => id === configuredId) ??
    owners[0] ??
    voters[Math.floor(Math.random() * voters.length)];
  return voter?.id;
}

/** Serves a socket that admits only the other controllers (`voter-listeners.ts`). Its clients have the rights of voters. */
export class VoterEntrypoint extends WorkerEntrypoint<Env> {
  override connect(socket: Socket): Promise<void> {
    const controllerId = Number(this.env.CONTROLLER_ID);
    return serve(socket, async () => {
      try {
        // Only a call reveals why an object cannot start: to the host, and to the gateways of the other processes.
        await controllerStub(this.env, controllerId)?.reads([]);
      } catch (error) {
        return await refuse(socket, errorText(error));
      }
      await forward(socket, localController(this.env, controllerId), VOTER_ADDRESS);
    });
  }
}

async function serve(socket: Socket, run: () => Promise<void>): Promise<void> {
  // After a reset by either side, or an aborted object, the client reconnects.
  await run().catch(() => undefined);
  await socket.close().catch(() => undefined);
}

/** Connects an accepted socket to its controller until one side closes. */
async function forward(socket: Socket, stub: DurableObjectStub, address: string): Promise<void> {
  // The stub determines the destination and ignores the address argument, which the object reads as its local address.
  // That is the only way to tell the object the address of the client.
  await pipe(socket, stub.connect(address));
}

/** Answers the first request with an error. */
async function refuse(socket: Socket, reason: string): Promise<void> {
  await socket.readable.getReader().read();
  const response = encodeCallError(FIRST_CORRELATION_ID, ErrorCode.UNKNOWN_SERVER_ERROR, reason);
  await socket.writable.getWriter().write(response);
}
