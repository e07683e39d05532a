// Everything that the Worker does apart from running controllers: the web console, the HTTP gateway, and scheduled backups.

import consoleFiles from "#console-files";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { storeBackup } from "./scheduled-backup.ts";
import { serve } from "./serve.ts";
import { consoleResponse } from "./serve-console.ts";

export interface GatewayHandlers {
  fetch(request: Request, env: Env, ctx: ExecutionContext): Response | Promise<Response>;
  scheduled(controller: ScheduledController, env: Env): Promise<void>;
}

/** `waitUntil` is that of the platform. Local hosts bundle this module on its own, where it cannot import the platform. */
export function gatewayHandlers(waitUntil: (work: Promise<unknown>) => void): GatewayHandlers {
  executionContext.waitUntil = waitUntil;
  return {
    fetch: (request, env, ctx) => serve(request, env, ctx, consoleResponse(consoleFiles, request)),
    scheduled: storeBackup,
  };
}
