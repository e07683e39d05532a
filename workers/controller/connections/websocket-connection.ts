// The sending side of a Kafka connection over WebSocket. We have to know how many bytes are still
// unsent, or a client that stops reading could fill our memory. But the platform queues messages
// without a limit, and `bufferedAmount` exists only in its types.
//
// So bytes count as unsent until the client confirms them. The controller follows them with a
// random text message, called a receipt, which the client can echo only once it has read that far.

import { UNCOUNTED_BYTES } from "../../../src/limits/buffer-limit.ts";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";
import type {
  ListenerReport,
  ListenerRequest,
  ListenerState,
} from "../../../src/state/brokers/listener-history.ts";
import type { Connection } from "./connections.ts";
import { WakeRequest } from "./hibernation.ts";
import { MessageLimits } from "./message-limits.ts";

/**
 * A client sends this header, with any value, if it echoes receipts. Other clients get no receipts,
 * so their bytes are never confirmed.
 */
export const ECHO_HEADER = "Quorate-Echo";
/**
 * A client sends this header, with any value, to be told when the voters change. It then receives
 * the text `VOTERS_CHANGED`, which it must not echo.
 */
export const VOTERS_HEADER = "Quorate-Voters";
export const VOTERS_CHANGED = "voters-changed";
/**
 * A bridge sends this header, with any value, if it can check a broker's listeners. The controller
 * asks for a check with `CHECK_PREFIX` followed by a `ListenerRequest` as JSON, and the bridge
 * answers with `reportText`.
 */
export const CHECKS_HEADER = "Quorate-Checks";
export const CHECK_PREFIX = "check ";

export function reportText({ brokerId, epoch, state }: ListenerReport): string {
  return `listeners ${brokerId} ${epoch} ${state}`;
}

/** Parses the result of `reportText`. Returns null for any other text. */
export function readReport(text: string): ListenerReport | null {
  const match = /^listeners (\d{1,10}) (\d{1,15}) (open|closed|unknown)$/.exec(text);
  if (match === null) return null;
  return { brokerId: Number(match[1]), epoch: Number(match[2]), state: match[3] as ListenerState };
}

const NORMAL_CLOSURE = 1000;
const POLICY_VIOLATION = 1008;

export class WebSocketConnection implements Connection {
  readonly limits = new MessageLimits();
  readonly wake: WakeRequest | undefined;
  readonly #socket: WebSocket;
  readonly #canEcho: boolean;
  readonly #followsVoters: boolean;
  /** The texts that wait for their echo, oldest first, with the bytes that each one confirms. */
  readonly #receipts: { readonly text: string; readonly bytes: number }[] = [];
  #bytesWithoutReceipt = 0;
  #unsentBytes = 0;
  #isClosed = false;

  constructor(socket: WebSocket, headers: Headers, isHibernatable = false) {
    this.wake = isHibernatable ? new WakeRequest((text) => this.#send(text)) : undefined;
    this.#socket = socket;
    this.#canEcho = headers.has(ECHO_HEADER);
    this.#followsVoters = headers.has(VOTERS_HEADER);
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  /** Whether this side has closed the connection. The client can still send. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at + PREFIX_BYTES <= bytes.length; at += frameBytesAt(bytes, at))
      this.limits.onResponse();
    this.wake?.onResponse();
    this.#send(bytes);
    this.#unsentBytes += bytes.length;
    this.#bytesWithoutReceipt += bytes.length;
    if (this.#bytesWithoutReceipt > UNCOUNTED_BYTES) this.#sendReceipt();
  }

  /**
   * A bridge sends an empty message to check that the controller is running. We answer with a
   * receipt, unless an earlier receipt is still on its way.
   */
  answerProbe(): void {
    if (this.#receipts.length === 0) this.#sendReceipt();
  }

  #sendReceipt(): void {
    if (!this.#canEcho) return;
    const text = crypto.randomUUID();
    this.#receipts.push({ text, bytes: this.#bytesWithoutReceipt });
    this.#bytesWithoutReceipt = 0;
    this.#send(text);
  }

  announceVoters(): void {
    if (this.#followsVoters) this.#send(VOTERS_CHANGED);
  }

  requestCheck(request: ListenerRequest): void {
    this.#send(CHECK_PREFIX + JSON.stringify(request));
  }

  /** Handles a text message of the client. Returns false unless it is the next echo. */
  confirm(text: string): boolean {
    const receipt = this.#receipts.shift();
    if (receipt?.text !== text) return false;
    this.#unsentBytes -= receipt.bytes;
    return true;
  }

  close(reason: string, code = NORMAL_CLOSURE): void {
    this.#isClosed = true;
    this.#unsentBytes = 0;
    this.#receipts.length = 0;
    try {
      this.#socket.close(code, reason.slice(0, 120));
    } catch {
      // It is closed already.
    }
  }

  /**
   * The platform keeps the queued messages until the client reads them or its TCP connection ends.
   */
  abort(reason: string): void {
    this.close(reason, POLICY_VIOLATION);
  }

  #send(message: Uint8Array | string): void {
    try {
      this.#socket.send(message);
    } catch {
      // The socket is broken, and its close event will report that.
    }
  }
}

/** The size of a response with its length prefix. One write can contain several. */
function frameBytesAt({ buffer, byteOffset }: Uint8Array, position: number): number {
  return PREFIX_BYTES + new DataView(buffer, byteOffset + position).getUint32(0);
}
