// Executes the calls that gateways on other machines send over Kafka connections. The node has
// already checked that the sender has a voter's rights. We still validate each call, because
// brokers have those rights too unless `quorate.voter.principals` is set.

import { ErrorCode } from "../../src/base/error-code.ts";
import type { RelayedCallEffect } from "../../src/controller/call-data/relayed-call.ts";
import { MEMORY, SIZE } from "../../src/limits/limits.ts";
import { encodeCallError, encodeCallResponse } from "../../src/protocol/controller-call.ts";
import type { ControllerRpc, RelayedCall, RelayedReply } from "../bindings/controller-rpc.ts";
import { asError } from "../controller/peers/peer-transport.ts";
import { decodeCall, encodeReply } from "./gateway-codec.ts";

interface RelayedCallsOptions {
  readonly controller: Pick<ControllerRpc, "api" | "reads">;
  write(connectionId: number, frame: Uint8Array): void;
}

export class RelayedCalls {
  readonly #options: RelayedCallsOptions;
  #pendingBytes = 0;

  constructor(options: RelayedCallsOptions) {
    this.#options = options;
  }

  /**
   * Writes the response when it is ready. An invalid call gets an error, and does not reach the
   * node.
   */
  async serve(effect: RelayedCallEffect): Promise<void> {
    const { connectionId, correlationId, payload } = effect;
    this.#pendingBytes += payload.length;
    const frame = await this.#execute(effect).then(
      (reply) => encodeCallResponse(correlationId, reply),
      (error: unknown) =>
        encodeCallError(correlationId, ErrorCode.UNKNOWN_SERVER_ERROR, asError(error).message),
    );
    this.#pendingBytes -= payload.length;
    this.#options.write(connectionId, frame);
  }

  async #execute(effect: RelayedCallEffect): Promise<Uint8Array> {
    if (this.#pendingBytes > MEMORY.relayedCallBytes) {
      throw new Error(`Cannot handle call: ${this.#pendingBytes} bytes are pending`);
    }
    const call = decodeCall(effect.payload);
    const bytes = encodeReply(await this.#replyTo(call, effect));
    if (bytes.length <= SIZE.responseBytes) return bytes;
    throw new Error(`Cannot send reply: it has ${bytes.length} bytes`);
  }

  async #replyTo(call: RelayedCall, { forwardedBy }: RelayedCallEffect): Promise<RelayedReply> {
    const { controller } = this.#options;
    if (call.method === "reads") return await controller.reads(call.requests);
    const { request } = call;
    if (!("sender" in request) || request.sender === null) return await controller.api(request);
    const sender = { ...request.sender, forwardedBy };
    return await controller.api({ ...request, sender });
  }
}
