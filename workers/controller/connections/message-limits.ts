// Limits what a client sends on a Kafka connection over WebSocket. A Worker cannot pause a
// WebSocket, and each message is an event in the thread of the controller, whatever its size. So a
// client that exceeds a limit loses its connection.

/** The bridge sends at most 64 KiB in a message. */
export const MAX_MESSAGE_BYTES = 1024 * 1024;
/** Twice the size of a full batch of events in which each event is a 64 KiB bridge message. */
export const MAX_UNHANDLED_BYTES = 16 * 1024 * 1024;
/** Shorter messages count towards `MAX_SMALL_MESSAGES`. */
const MIN_MESSAGE_BYTES = 256;
/**
 * Stops a flood of tiny messages. Responses and larger messages lower the count again, and the
 * limit is higher than the number of requests that a connection can have in flight.
 */
export const MAX_SMALL_MESSAGES = 256;
/** Each response lowers the count by this much, since a request may arrive in several pieces. */
export const SMALL_MESSAGES_PER_RESPONSE = 4;
/**
 * Limits an uninterrupted burst of messages. While a connection has more messages to deliver,
 * workerd runs no timers and reads nothing from the other voters. Even the largest request fits
 * within this limit.
 */
export const MAX_MESSAGES_PER_TURN = 2048;
/** After this many messages we set a timer. When it fires, we know that the burst has ended. */
const MESSAGES_PER_TIMER = 64;

/** The counters of one connection. */
export class MessageLimits {
  #unhandledBytes = 0;
  #smallMessages = 0;
  #messagesInTurn = 0;

  /** Counts a binary message. Returns why the connection must be closed, or null. */
  onMessage(bytes: number): string | null {
    if (bytes > MAX_MESSAGE_BYTES) return `a message has more than ${MAX_MESSAGE_BYTES} bytes`;
    this.#unhandledBytes += bytes;
    if (this.#unhandledBytes > MAX_UNHANDLED_BYTES) return "too many bytes wait to be handled";
    if (bytes < MIN_MESSAGE_BYTES) this.#smallMessages += 1;
    else this.#forgive(1);
    if (this.#smallMessages > MAX_SMALL_MESSAGES) return "too many small messages";
    this.#messagesInTurn += 1;
    if (this.#messagesInTurn === MESSAGES_PER_TIMER) {
      setTimeout(() => {
        this.#messagesInTurn = 0;
      }, 0);
    }
    return this.#messagesInTurn > MAX_MESSAGES_PER_TURN ? "too many messages at once" : null;
  }

  /** To be called when the node has handled a message. */
  onHandled(bytes: number): void {
    this.#unhandledBytes -= bytes;
  }

  /** To be called for each response. */
  onResponse(): void {
    this.#forgive(SMALL_MESSAGES_PER_RESPONSE);
  }

  #forgive(messages: number): void {
    this.#smallMessages = Math.max(this.#smallMessages - messages, 0);
  }
}
