// The gateway of `quorate controller` and `quorate follow`: the Hono application of the Worker, run
// by Node in the HTTP thread.

import { pbkdf2Sync } from "node:crypto";
import { consoleFiles } from "#worker";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import type { Pbkdf2 } from "../../../workers/gateway/auth/password-hash.ts";
import { createFetchHandler } from "../../../workers/gateway/entry/serve.ts";
import { consoleOf } from "../../../workers/gateway/entry/serve-console.ts";
import { linkedGateway } from "../../../workers/machine/controller-link.ts";
import { CallSockets } from "./call-socket.ts";
import type { Gateway } from "./http-front.ts";

export interface GatewaySettings {
  readonly controllerId: number;
  readonly isReadReplica: boolean;
  /** The Unix socket of `CallEntrypoint`. While nothing listens there, requests get 503. */
  readonly socketPath: string;
  /** All properties of the controller, with their secrets. */
  readonly properties: Readonly<Record<string, string>>;
}

/**
 * Blocks the HTTP thread. Web Crypto would occupy the thread pool instead, in which the main thread
 * resolves the names of the other controllers.
 */
const pbkdf2: Pbkdf2 = async (password, { salt, iterations, hash, sizeBytes }) =>
  new Uint8Array(pbkdf2Sync(password, salt, iterations, sizeBytes, hash));

export async function openGateway(settings: GatewaySettings): Promise<Gateway> {
  const { controllerId, isReadReplica, socketPath, properties } = settings;
  const sockets = new CallSockets(socketPath, controllerId);
  const options = { ...linkedGateway(controllerId, sockets), pbkdf2 };
  const serve = createFetchHandler(consoleOf(await consoleFiles()), options);
  const env = {
    [HOST_VARIABLE]: isReadReplica ? "replica-gateway" : "gateway",
    CONTROLLER_PROPERTIES: properties,
  } as unknown as Env;
  return (request, abort) => serve(request, env, { abort } as unknown as ExecutionContext);
}
