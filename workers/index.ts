// The entry point of the Worker: the controllers, the TCP listener of local hosts, and the gateway.

import { waitUntil } from "cloudflare:workers";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { ControllerObject } from "./controller/controller-object.ts";
import { KafkaEntrypoint } from "./controller/tcp-listener.ts";
import type { GatewayHandlers } from "./gateway-handlers.ts";
import { PeerEntrypoint } from "./peer-entrypoint.ts";

executionContext.waitUntil = waitUntil;

export { ControllerObject, KafkaEntrypoint, PeerEntrypoint };

let gateway: GatewayHandlers | null = null;

/** Runs at the first request, so that a controller does not build the routes and their schemas before it can vote. */
async function loadGateway(): Promise<GatewayHandlers> {
  const { gatewayHandlers } = await import("./gateway-handlers.ts");
  gateway ??= gatewayHandlers(waitUntil);
  return gateway;
}

export default {
  fetch: (request, env, ctx) =>
    gateway?.fetch(request, env, ctx) ??
    loadGateway().then(({ fetch }) => fetch(request, env, ctx)),
  scheduled: async (controller, env) => (await loadGateway()).scheduled(controller, env),
} satisfies ExportedHandler<Env>;
