// The RPC methods through which the gateway, the peers and a local host call a controller.

import type { GatewayCall, GatewayReply } from "../../src/controller/node/node-event.ts";
import type { LifecycleReply, LifecycleRequest } from "./lifecycle.ts";

/** The RPC methods of a controller, for the gateway and for its peers. */
export interface ControllerRpc {
  api(request: GatewayCall): Promise<GatewayReply>;
  /**
   * Several reads in one call. Replies that exceed the size of a call are missing at the end
   * (`batched-reads.ts`).
   */
  reads(requests: readonly GatewayCall[]): Promise<readonly GatewayReply[]>;
  fetch(request: Request): Promise<Response>;
}

/** The stub of a Durable Object. */
export interface ControllerStub extends ControllerRpc {
  resign(): Promise<void>;
}

/** The RPC method that creates and deletes a controller. */
export interface LifecycleRpc {
  lifecycle(request: LifecycleRequest): Promise<LifecycleReply>;
}

/** One call of a `ControllerRpc` as data, for a controller in another process. */
export type RelayedCall =
  | { readonly method: "api"; readonly request: GatewayCall }
  | { readonly method: "reads"; readonly requests: readonly GatewayCall[] };

/** The only controller of a process, which owns the Kafka connections to the others. */
export interface Relay {
  relay(controllerId: number, call: RelayedCall): Promise<unknown>;
}

/**
 * The result of `encodeReply` or the message of an error, with the controllers that can be called
 * by now.
 */
export type CallResult = { readonly controllerIds: readonly number[] } & (
  | { readonly reply: Uint8Array }
  | { readonly error: string }
);

/** A call for the controller of a process, or for another one to which the process relays it. */
export interface ProcessCall {
  readonly controllerId: number;
  readonly call: RelayedCall;
}

/** The process with the controller, for a gateway outside it (`machine/call-entrypoint.ts`). */
export interface ControllerProcess {
  /** Null asks only for the ids of the controllers. Rejects if the process does not run. */
  call(call: ProcessCall | null): Promise<CallResult>;
}
