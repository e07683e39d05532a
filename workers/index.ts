// The entry point of the Worker: the HTTP gateway, the TCP listener of local hosts, and the controllers.

import { waitUntil } from "cloudflare:workers";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { ControllerObject } from "./controller/controller-object.ts";
import { KafkaEntrypoint } from "./controller/tcp-listener.ts";
import { PeerEntrypoint } from "./peer-entrypoint.ts";
import { serve } from "./serve.ts";

executionContext.waitUntil = waitUntil;

export { ControllerObject, KafkaEntrypoint, PeerEntrypoint };

export default { fetch: serve } satisfies ExportedHandler<Env>;
