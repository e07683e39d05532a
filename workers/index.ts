// The entry point of the Worker: the web console, the HTTP gateway, the TCP listener of local hosts, and the controllers.

import { env, waitUntil } from "cloudflare:workers";
import consoleFiles from "#console-files";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { ControllerObject } from "./controller/controller-object.ts";
import { KafkaEntrypoint } from "./controller/tcp-listener.ts";
import { GatewayEntrypoint } from "./gateway-entrypoint.ts";
import { HostEntrypoint } from "./host-entrypoint.ts";
import { RegistryObject } from "./registry/registry-object.ts";
import { storeBackups } from "./scheduled-backup.ts";
import { createFetchHandler } from "./serve.ts";
import { consoleOf } from "./serve-console.ts";

executionContext.waitUntil = waitUntil;

export { ControllerObject, GatewayEntrypoint, HostEntrypoint, KafkaEntrypoint, RegistryObject };

export default {
  fetch: createFetchHandler(consoleOf(consoleFiles), (env as Env).REGISTRY !== undefined),
  scheduled: storeBackups,
} satisfies ExportedHandler<Env>;
