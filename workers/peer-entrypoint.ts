// The RPC interface of a controller process for the other processes.

import { WorkerEntrypoint } from "cloudflare:workers";
import type { GatewayCall, GatewayReply } from "../src/controller/node-event.ts";
import { controllerStub } from "./bindings/controller-stub.ts";
import type { ControllerStub, Env, PeerService } from "./bindings/env.ts";
import { isPeer, isPeerRequest } from "./bindings/peer-identity.ts";
import { logLine } from "./controller/log.ts";
import { PEER_PATH, RESIGN_PATH } from "./controller/peer-link.ts";

const NOT_A_PEER = "Only controllers of this cluster can use this socket.";

/** Forwards authenticated calls of other processes to the controller of this process. */
export class PeerEntrypoint extends WorkerEntrypoint<Env> implements PeerService {
  // The result of an RPC has a dispose method. If it were returned unchanged, both processes would keep it until the caller
  // disposes it, which can take as long as an event stream lasts. A copy has no such method.

  /** Handles a call from the gateway of another process. */
  async api(proof: string, request: GatewayCall): Promise<GatewayReply> {
    this.#requirePeer(proof);
    return { ...((await this.#own().api(request)) as object) };
  }

  /** Handles a batch of reads from the gateway of another process. */
  async reads(proof: string, requests: readonly GatewayCall[]): Promise<readonly GatewayReply[]> {
    this.#requirePeer(proof);
    return [...(await this.#own().reads(requests))];
  }

  /** Accepts a peer link, a Kafka connection from the gateway of another process, or a request to resign. */
  override async fetch(request: Request): Promise<Response> {
    if (!isPeerRequest(this.env, request)) {
      logLine("peer-refused", { transport: "http" });
      return new Response(NOT_A_PEER, { status: 403 });
    }
    const { pathname } = new URL(request.url);
    if (pathname === RESIGN_PATH) return this.#resign(request);
    if (pathname !== PEER_PATH) return this.#own().fetch(request);
    // workerd would print the error of a failed controller at each retry of its peers.
    return this.#own()
      .fetch(request)
      .catch(() => new Response(null, { status: 503 }));
  }

  /** Ends the leadership of the controller when the body of the request is complete; an incomplete one has no effect. */
  async #resign(request: Request): Promise<Response> {
    await request.text();
    await this.#own().resign?.();
    return new Response(null, { status: 204 });
  }

  #requirePeer(proof: unknown): void {
    if (isPeer(this.env, proof)) return;
    logLine("peer-refused", { transport: "rpc" });
    throw new Error(NOT_A_PEER);
  }

  #own(): ControllerStub {
    const stub = controllerStub(this.env, Number(this.env.CONTROLLER_ID));
    if (stub === null) throw new Error("Cannot reach controller: none runs in this process");
    return stub;
  }
}
