/**
 * The Worker with objects that a test can take down. Under Miniflare they share the isolate of the
 * gateway.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, { ControllerObject, RegistryObject } from "../../../workers/index.ts";

/** The objects whose names end with `name` reject every call, or never respond. */
export interface Outage {
  readonly name: string;
  readonly kind: "fails" | "hangs";
}

let outage: Outage | null | undefined;

interface Instance {
  readonly ctx: DurableObjectState;
  readonly env: { readonly OUTAGE?: Outage };
}

function interrupt(prototype: object, methods: readonly string[]): void {
  for (const method of methods) {
    const original = Reflect.get(prototype, method) as (...args: unknown[]) => unknown;
    Reflect.set(prototype, method, async function (this: Instance, ...args: unknown[]) {
      const current = outage === undefined ? this.env.OUTAGE : outage;
      if (!current || !this.ctx.id.name?.endsWith(current.name)) return original.apply(this, args);
      if (current.kind === "hangs") await scheduler.wait(600_000);
      throw new Error("the object is down");
    });
  }
}

interrupt(ControllerObject.prototype, ["api", "reads", "fetch", "lifecycle", "configure"]);
interrupt(RegistryObject.prototype, ["find", "lookUp", "copy", "list", "change"]);

export { ControllerObject, RegistryObject };

export default {
  ...worker,
  /**
   * The variable OUTAGE applies from the start, and the body of a request to `/outage` replaces it.
   */
  async fetch(request, env, ctx) {
    if (new URL(request.url).pathname !== "/outage") return worker.fetch(request, env, ctx);
    outage = await request.json<Outage | null>();
    return new Response();
  },
} satisfies ExportedHandler<Env>;
