/**
 * The Worker, with counters around its Durable Objects. Under Miniflare they share the isolate of
 * the gateway.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, {
  ControllerObject as RealControllerObject,
  RegistryObject,
} from "../../../workers/index.ts";
import { countStart, meterObjects, takeUsage } from "./meter.ts";
import { ABORT_PATH, USAGE_PATH } from "./usage.ts";

export { RegistryObject };

const objectNames = new Set<string>();

meterObjects(RealControllerObject.prototype);

export class ControllerObject extends RealControllerObject {
  constructor(ctx: DurableObjectState, env: Env) {
    countStart(ctx.storage);
    objectNames.add(ctx.id.name ?? "");
    super(ctx, env);
  }

  abort(): void {
    this.ctx.abort("restarted by a test");
  }
}

async function abortObject(env: Env, controllerId: string | null): Promise<Response> {
  const name = [...objectNames].findLast((each) => each.endsWith(`controller-${controllerId}`));
  if (name === undefined) return new Response(null, { status: 404 });
  const objects = env.CONTROLLER as unknown as DurableObjectNamespace<ControllerObject>;
  // The call fails with the object.
  await objects
    .getByName(name)
    .abort()
    .catch(() => undefined);
  return new Response(null, { status: 204 });
}

export default {
  scheduled: worker.scheduled,
  fetch(request, env, ctx) {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === ABORT_PATH) return abortObject(env, searchParams.get("id"));
    return pathname === USAGE_PATH ? Response.json(takeUsage()) : worker.fetch(request, env, ctx);
  },
} satisfies ExportedHandler<Env>;
