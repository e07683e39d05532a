/**
 * The Worker whose registry cannot even start while the variable REGISTRY_DOWN is set. Unlike that
 * of `faulty-worker.ts`, it then never sees the deployment's variables.
 */

import type { Env } from "../../../workers/bindings/env.ts";
import worker, { ControllerObject, RegistryObject as Registry } from "../../../workers/index.ts";

export class RegistryObject extends Registry {
  constructor(ctx: DurableObjectState, env: Env) {
    if ("REGISTRY_DOWN" in env && ctx.id.name === "registry") throw new Error("it is down");
    super(ctx, env);
  }
}

export { ControllerObject };
export default worker;
