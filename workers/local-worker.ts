// The entry point of `quorate start`. Unlike `index.ts`, it loads the gateway at the first HTTP request, so that a controller
// can vote sooner after a start. On Cloudflare, loading would count against the CPU limit of that request.

import { waitUntil } from "cloudflare:workers";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { ControllerObject } from "./controller/controller-object.ts";
import { KafkaEntrypoint } from "./controller/tcp-listener.ts";
import type { Gateway } from "./local-gateway.ts";
import { PeerEntrypoint } from "./peer-entrypoint.ts";

executionContext.waitUntil = waitUntil;

export { ControllerObject, KafkaEntrypoint, PeerEntrypoint };

let gateway: Gateway = async (request, env, ctx) => {
  const { localGateway } = await import("./local-gateway.ts");
  gateway = localGateway(waitUntil);
  return gateway(request, env, ctx);
};

export default {
  fetch: (request, env, ctx) => gateway(request, env, ctx),
} satisfies ExportedHandler<Env>;
