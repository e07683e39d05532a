// The Durable Object of one controller. Its entry points delegate to the runtime.

import { DurableObject } from "cloudflare:workers";
import { createControllerNode } from "../../src/controller/controller-node.ts";
import type { GatewayCall, GatewayReply, NodeFactory } from "../../src/controller/node-event.ts";
import { isUpgrade } from "../bindings/controller-stub.ts";
import type { ControllerRpc, Env, Relay, RelayedCall } from "../bindings/env.ts";
import { KAFKA_PATH, serveTcp, serveWebSocket } from "./kafka-socket.ts";
import { PEER_PATH, servePeerLink } from "./peer-link.ts";
import type { Runtime } from "./runtime.ts";
import { startRuntime } from "./start-runtime.ts";

/** One controller of the quorum. Its object is named `controller-<id>`. */
export class ControllerObject extends DurableObject<Env> implements ControllerRpc, Relay {
  /** Creates the node to run; tests of the host override it. */
  static readonly createNode: NodeFactory = createControllerNode;

  readonly #runtime: Runtime;

  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env);
    this.#runtime = startRuntime(ctx, env, new.target.createNode);
  }

  /** Handles a request of the gateway. */
  api(request: GatewayCall): Promise<GatewayReply> {
    return this.#runtime.api(request);
  }

  /** Handles a batch of reads of the gateway. */
  reads(requests: readonly GatewayCall[]): Promise<readonly GatewayReply[]> {
    return this.#runtime.reads(requests);
  }

  /** Sends a call of the gateway to a controller in another process. */
  relay(controllerId: number, call: RelayedCall): Promise<unknown> {
    return this.#runtime.relay(controllerId, call);
  }

  /** Hands over to another controller if this one leads, because its process is about to end. */
  async resign(): Promise<void> {
    this.#runtime.resign();
  }

  /** Accepts the link of a peer controller or a Kafka connection over WebSocket. */
  override async fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url);
    if (pathname !== PEER_PATH && !KAFKA_PATH.test(pathname))
      return new Response("not found", { status: 404 });
    if (!isUpgrade(request.headers))
      return new Response("expected a WebSocket upgrade", { status: 426 });
    if (pathname !== PEER_PATH) return serveWebSocket(request, this.#runtime);
    return servePeerLink((bytes, resolvers) => this.#runtime.peerRequest(bytes, resolvers));
  }

  /** Accepts a Kafka connection over TCP. */
  override connect(socket: Socket): Promise<void> {
    return serveTcp(socket, this.#runtime);
  }

  override async alarm(): Promise<void> {
    this.#runtime.alarm();
  }
}
