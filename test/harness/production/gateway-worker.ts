/** One isolate of the gateway. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Env } from "../../../workers/bindings/env.ts";
import worker from "../../../workers/index.ts";
import { bindingsOf, Connections, type PlatformEnv, useHostedClock } from "./bindings.ts";

useHostedClock();

let bindings: Env | undefined;
const requests = new AsyncLocalStorage<{ callCount: number; connections: Connections }>();
const countCall = () => ++requests.getStore()!.callCount;

function withOrigin(request: Request, origin: string): Request {
  return new Request(request.url.replace(new URL(request.url).origin, origin), request);
}

export default {
  fetch(request, env, ctx) {
    bindings ??= bindingsOf(
      env,
      { id: 0, depth: 1, isGateway: true, countCall },
      () => requests.getStore()!.connections,
    );
    return requests.run(
      { callCount: 0, connections: new Connections() },
      worker.fetch,
      env.PUBLIC_ORIGIN === undefined ? request : withOrigin(request, env.PUBLIC_ORIGIN),
      bindings,
      ctx,
    );
  },
} satisfies ExportedHandler<PlatformEnv & { readonly PUBLIC_ORIGIN?: string }>;
