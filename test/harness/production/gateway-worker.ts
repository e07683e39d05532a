/** One isolate of the gateway. */

import type { Env } from "../../../workers/bindings/env.ts";
import worker from "../../../workers/index.ts";
import { bindingsOf, type PlatformEnv, useHostedClock } from "./bindings.ts";

useHostedClock();

let bindings: Env | undefined;

export default {
  fetch(request, env, ctx) {
    bindings ??= bindingsOf(env, { id: 0, depth: 1, isGateway: true });
    return worker.fetch(request, bindings, ctx);
  },
} satisfies ExportedHandler<PlatformEnv>;
