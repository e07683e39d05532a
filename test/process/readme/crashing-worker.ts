/**
 * The Worker with controllers that a test can crash. Under Miniflare they share the isolate of the
 * gateway.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, { ControllerObject as Controller, RegistryObject } from "../../../workers/index.ts";

const startedNames = new Set<string>();
const crashedNames = new Set<string>();

export class ControllerObject extends Controller {
  constructor(ctx: DurableObjectState, env: Env) {
    // The platform would restart a crashed object at its next call, and it could win the election
    // itself.
    if (crashedNames.has(ctx.id.name!)) throw new Error("crashed by a test");
    super(ctx, env);
    startedNames.add(ctx.id.name!);
  }

  crash(): void {
    crashedNames.add(this.ctx.id.name!);
    this.ctx.abort("crashed by a test");
  }
}

export { RegistryObject };

export default {
  ...worker,
  /** `PUT /crash/<id>` stops that controller for good. */
  async fetch(request, env, ctx) {
    const [, id] = /^\/crash\/(\d+)$/.exec(new URL(request.url).pathname) ?? [];
    if (id === undefined) return worker.fetch(request, env, ctx);
    const name = [...startedNames].find((one) => one.endsWith(`controller-${id}`))!;
    const { CONTROLLER } = env as unknown as {
      CONTROLLER: DurableObjectNamespace<ControllerObject>;
    };
    // The call fails, because the object ends during it.
    await Promise.allSettled([CONTROLLER.getByName(name).crash()]);
    return Response.json(crashedNames.has(name));
  },
} satisfies ExportedHandler<Env>;
