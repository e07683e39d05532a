// How a controller reaches the others. The entry point chooses the implementation: a WebSocket link
// to another Durable Object (`workers/controller/peers/peer-link.ts`), or Kafka connections to its
// advertised endpoint (`workers/machine/dial-peers.ts`).

import type { RelayedCallEffect } from "../../../src/controller/call-data/relayed-call.ts";
import type { LogFields } from "../../../src/controller/engine/reporting/event-lines.ts";
import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { KnownQuorum } from "../../../src/controller/node/part-event.ts";
import type { PeerCall } from "../../../src/controller/quorum/peers/peer-messages.ts";
import type { ControllerRpc, RelayedReply, SentCall } from "../../bindings/controller-rpc.ts";
import type { Env } from "../../bindings/env.ts";

/** Settles one request. Unlike a promise, it runs in the turn in which the response arrives. */
export interface Resolvers<T = Uint8Array> {
  resolve(response: T): void;
  reject(error: Error): void;
}

export interface CallResolvers {
  /** `version` is the response's API version. The transport may have downgraded the request. */
  resolve(response: Uint8Array, version?: number): void;
  reject(error: Error): void;
}

export interface PeerTransport {
  /**
   * Sends a request, or throws. A broken connection rejects its calls at once. The call is never
   * settled before this returns.
   */
  call(call: PeerCall, resolvers: CallResolvers): void;
  /**
   * A call got no response in time. Its connection may drop packets silently, so the next call uses
   * a new one.
   */
  onTimeout(call: PeerCall): void;
  /** Closes all connections. Only a controller that parks needs that. */
  close?(): void;
}

/** With more pending requests than this, the peer counts as unreachable. */
export const MAX_PENDING_PER_PEER = 256;

export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** The connections of one controller to the others. */
export interface PeerConnections {
  readonly transport: PeerTransport;
  /** Called once the node exists. */
  start(): void;
  /** Sends a call of the gateway to a controller in another process. Throws unless self-hosted. */
  relay(controllerId: number, call: SentCall): Promise<RelayedReply>;
  /** Executes a call that another controller has relayed, and writes its response. */
  serve(effect: RelayedCallEffect): void;
}

/** What the connections may use of their controller. */
export interface PeerOwner {
  readonly controller: Pick<ControllerRpc, "api" | "reads">;
  quorum(): KnownQuorum;
  onEvent(event: NodeEvent): void;
  /** Writes a frame to a Kafka connection that a peer has opened. */
  write(connectionId: number, frame: Uint8Array): void;
  log(event: string, fields: LogFields): void;
}

export type ConnectPeers = (env: Env, owner: PeerOwner) => PeerConnections;
