// What the gateway process of `quorate controller` asks of the process with the controller, through a private socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import type {
  CallResult,
  ControllerProcess,
  Relay,
  RelayedCall,
} from "../bindings/controller-rpc.ts";
import { controllerStub, deployedIds, localController } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { machineOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { knownQuorum } from "../bindings/known-controllers.ts";
import { asError } from "../controller/peer-transport.ts";
import { KafkaTransport } from "./kafka-transport.ts";

export class CallEntrypoint extends WorkerEntrypoint<Env> implements ControllerProcess {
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

/** Calls a controller on another machine over the connections of the local one, because those of a request end with it. */
async function relay(env: Env, controllerId: number, call: RelayedCall): Promise<unknown> {
  const { controllerId: ownId, dialer } = machineOf(env);
  if (!hostFaultsOf(ownId).isFailing)
    return (localController(env, ownId) as unknown as Relay).relay(controllerId, call);
  // A connection for each call is slow, but keeps the API available beside a controller with a full or damaged disk.
  const transport = new KafkaTransport({ dialer, ownId, quorum: knownQuorum, log: () => {} });
  try {
    return await transport.relay(controllerId, call);
  } finally {
    transport.close();
  }
}
