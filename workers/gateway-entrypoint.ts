// What the gateway process of `quorate controller` asks of the process with the controller, through a private socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import { controllerStub, deployedIds } from "./bindings/controller-stub.ts";
import type { CallResult, ControllerProcess, Env, RelayedCall } from "./bindings/env.ts";
import { relay } from "./directory/relayed-stub.ts";
import { asError } from "./transport/peer-transport.ts";

export class GatewayEntrypoint extends WorkerEntrypoint<Env> implements ControllerProcess {
  async controllerIds(): Promise<readonly number[]> {
    return deployedIds(this.env);
  }

  async call(controllerId: number, call: RelayedCall): Promise<CallResult> {
    try {
      const reply = await this.#execute(controllerId, call);
      return { reply, controllerIds: deployedIds(this.env) };
    } catch (error) {
      return { error: asError(error).message, controllerIds: deployedIds(this.env) };
    }
  }

  #execute(controllerId: number, call: RelayedCall): Promise<unknown> {
    const stub = controllerStub(this.env, controllerId);
    if (stub === null) return relay(this.env, controllerId, call);
    return call.method === "api" ? stub.api(call.request) : stub.reads(call.requests);
  }
}
