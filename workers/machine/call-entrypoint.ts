// What the gateway of `quorate controller` asks of the process with the controller, through a
// private socket.

import { WorkerEntrypoint } from "cloudflare:workers";
import type {
  ProcessCall,
  RelayedCall,
  RelayedReply,
  SentCall,
} from "../bindings/controller-rpc.ts";
import { controllerStub, deployedIds, localController } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { machineOf } from "../bindings/host.ts";
import { hostFaultsOf } from "../bindings/host-faults.ts";
import { knownQuorum } from "../bindings/known-controllers.ts";
import { asError } from "../controller/peers/peer-transport.ts";
import { decodeProcessCall, encodeReply, encodeResult } from "./gateway-codec.ts";
import { KafkaTransport } from "./kafka-transport.ts";

export class CallEntrypoint extends WorkerEntrypoint<Env> {
  /**
   * Accepts the WebSocket of the gateway. A request for each call would cost more than most reads.
   */
  override fetch(): Response {
    const { 0: client, 1: server } = new WebSocketPair();
    server.binaryType = "arraybuffer";
    server.accept();
    server.addEventListener("message", async ({ data }) => {
      const [id, call] = decodeProcessCall(new Uint8Array(data as ArrayBuffer));
      const outcome = await execute(this.env, call).then(
        (reply) => ({ reply }),
        (error: unknown) => ({ error: asError(error).message }),
      );
      const result = encodeResult(id, { ...outcome, controllerIds: deployedIds(this.env) });
      if (server.readyState === WebSocket.OPEN) server.send(result);
    });
    return new Response(null, { status: 101, webSocket: client });
  }
}

async function execute(env: Env, processCall: ProcessCall | null): Promise<Uint8Array> {
  if (processCall === null) return new Uint8Array();
  const { controllerId, call } = processCall;
  const stub = controllerStub(env, controllerId);
  if (stub === null) return encodeReply(await relay(env, controllerId, call));
  // The gateway replaces no hash by a secret in a call for its own controller.
  const own = call as RelayedCall;
  const reply = await (own.method === "api" ? stub.api(own.request) : stub.reads(own.requests));
  return encodeReply(reply);
}

/**
 * Calls a controller on another machine over the connections of the local one, because those of a
 * request end with it.
 */
async function relay(env: Env, controllerId: number, call: SentCall): Promise<RelayedReply> {
  const { controllerId: ownId, dialer } = machineOf(env);
  if (!hostFaultsOf(ownId).isFailing) return localController(env, ownId).relay(controllerId, call);
  // A connection for each call is slow, but keeps the API available beside a controller with a full
  // or damaged disk.
  const transport = new KafkaTransport({ dialer, ownId, quorum: knownQuorum, log: () => {} });
  try {
    return await transport.relay(controllerId, call);
  } finally {
    transport.close();
  }
}
