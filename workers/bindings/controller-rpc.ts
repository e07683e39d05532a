// The RPC methods through which the gateway, the peers and a local host call a controller.

import type { TimerReport } from "../../src/controller/call-data/faults.ts";
import type { ProbeReport } from "../../src/controller/call-data/probe.ts";
import type { ApiReply, ApiRequest } from "../../src/controller/node/call-table.ts";
import type { RecordRpc } from "./cluster-record.ts";
import type { LifecycleReply, LifecycleRequest } from "./lifecycle.ts";
import type { WithView } from "./voter-view.ts";

/** The reply of a node, with the fields that its Durable Object adds. */
export type GatewayReply = ApiReply &
  TimerReport &
  ProbeReport &
  WithView & {
    /** From an object whose cluster is deleted or does not exist. */
    readonly isAbsent?: true;
  };

/** The RPC methods of a controller, for the gateway and for its peers. */
export interface ControllerRpc {
  api(request: ApiRequest): Promise<GatewayReply>;
  /**
   * Several reads in one call. Replies that exceed the size of a call are missing at the end
   * (`batched-reads.ts`).
   */
  reads(requests: readonly ApiRequest[]): Promise<readonly GatewayReply[]>;
  fetch(request: Request): Promise<Response>;
}

/** The stub of a Durable Object. */
export interface ControllerStub extends ControllerRpc {
  resign(): Promise<void>;
}

/** All RPC methods of `ControllerObject`, which this folder cannot import. */
export interface ControllerObjectRpc extends ControllerStub, RecordRpc, Relay {
  /** Creates or deletes the controller. */
  lifecycle(request: LifecycleRequest): Promise<LifecycleReply>;
  /** For the object that lists the added controllers: adds `newId`, and returns the list. */
  addedIds(newId?: number): Promise<readonly number[]>;
}

/** One call of a `ControllerRpc` as data, for a controller in another process. */
export type RelayedCall<Request = ApiRequest> =
  | { readonly method: "api"; readonly request: Request }
  | { readonly method: "reads"; readonly requests: readonly Request[] };

/** A list for "reads". */
export type RelayedReply = GatewayReply | readonly GatewayReply[];

/**
 * A request on its way to another process. For another machine it has the secret of its token in
 * place of the hash (`withSecret`), and only `decodeCall` makes it an `ApiRequest` again.
 */
export type SentRequest = ApiRequest | (Pick<ApiRequest, "kind"> & { readonly sender: object });
export type SentCall = RelayedCall<SentRequest>;

/** The only controller of a process, which owns the Kafka connections to the others. */
export interface Relay {
  relay(controllerId: number, call: SentCall): Promise<RelayedReply>;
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
  readonly call: SentCall;
}

/** The process with the controller, for a gateway outside it (`machine/call-entrypoint.ts`). */
export interface ControllerProcess {
  /** Null asks only for the ids of the controllers. Rejects if the process does not run. */
  call(call: ProcessCall | null): Promise<CallResult>;
}
