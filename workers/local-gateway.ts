// The web console and the HTTP gateway of `local-worker.ts`. This module is bundled on its own and cannot import the platform.

import consoleFiles from "#console-files";
import type { Env } from "./bindings/env.ts";
import { executionContext } from "./bindings/wait-until.ts";
import { serve } from "./serve.ts";
import { consoleResponse } from "./serve-console.ts";

export type Gateway = (
  request: Request,
  env: Env,
  ctx: ExecutionContext,
) => Response | Promise<Response>;

/** Returns the handler of HTTP requests. `waitUntil` is that of the platform. */
export function localGateway(waitUntil: (work: Promise<unknown>) => void): Gateway {
  executionContext.waitUntil = waitUntil;
  return (request, env, ctx) => serve(request, env, ctx, consoleResponse(consoleFiles, request));
}
