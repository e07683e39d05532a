// Executes the calls that the gateways of other machines send over Kafka connections, after the node has authorized them.

import { ErrorCode } from "../../src/base/error-code.ts";
import type { RelayedCallEffect } from "../../src/controller/api/relayed-call.ts";
import {
  encodeCallError,
  encodeCallResponse,
  MAX_RESPONSE_PAYLOAD_BYTES,
} from "../../src/protocol/controller-call.ts";
import type { ControllerRpc } from "../bindings/env.ts";
import { decodeCall, encodeReply } from "./gateway-codec.ts";
import { asError } from "./peer-transport.ts";

/** For the requests of all calls without a reply. */
const MAX_PENDING_BYTES = 32 * 1024 * 1024;

type Write = (connectionId: number, frame: Uint8Array) => void;

export class RelayedCalls {
  readonly #controller: Pick<ControllerRpc, "api" | "reads">;
  readonly #write: Write;
  #pendingBytes = 0;

  constructor(controller: Pick<ControllerRpc, "api" | "reads">, write: Write) {
    this.#controller = controller;
    this.#write = write;
  }

  /** Writes the response when it is ready. An invalid call gets an error, and does not reach the node. */
  async serve({ connectionId, correlationId, payload }: RelayedCallEffect): Promise<void> {
    this.#pendingBytes += payload.length;
    const frame = await this.#execute(payload).then(
      (reply) => encodeCallResponse(correlationId, reply),
      (error: unknown) =>
        encodeCallError(correlationId, ErrorCode.UNKNOWN_SERVER_ERROR, asError(error).message),
    );
    this.#pendingBytes -= payload.length;
    this.#write(connectionId, frame);
  }

  async #execute(payload: Uint8Array): Promise<Uint8Array> {
    if (this.#pendingBytes > MAX_PENDING_BYTES) {
      throw new Error(`Cannot handle call: ${this.#pendingBytes} bytes are pending`);
    }
    const call = decodeCall(payload);
    const reply = await (call.method === "api"
      ? this.#controller.api(call.request)
      : this.#controller.reads(call.requests));
    const bytes = encodeReply(call.method, reply);
    if (bytes.length <= MAX_RESPONSE_PAYLOAD_BYTES) return bytes;
    throw new Error(`Cannot send reply: it has ${bytes.length} bytes`);
  }
}
