// Lets a sole voter sleep between the messages of its bridges. Cloudflare does not bill an object
// that has no timer, no pending call and only hibernatable sockets. Without a timer the controller
// could not end a waiting fetch, so it asks the bridge of each waiting request for a message when
// the wait is over (docs/internals/parking.md).

/** A client sends this header, with any value, if it answers the text `WAKE`. */
export const WAKE_HEADER = "Quorate-Wake";
/**
 * From the controller: asks for the same text `WAKE_AFTER_MS` after the waiting request was sent,
 * unless its response comes first.
 */
export const WAKE = "wake";
/**
 * The time for which the fetch of a stock broker waits for records, and a little more for the
 * jitter of the network.
 */
export const WAKE_AFTER_MS = 505;

/** A close code of RFC 6455's registry. */
const SERVICE_RESTART = 1012;
/**
 * Twice the messages of the largest request, which can be on its way when its connection is closed.
 */
const MAX_LATE_MESSAGES = 4096;

/**
 * Whether the request on one connection can wake the controller. A bridge sends one request at a
 * time.
 */
export class WakeRequest {
  readonly #send: (text: string) => void;
  #state: "idle" | "waiting" | "asked" | "spent" = "idle";
  /** Stays true after the response, which the answer of the bridge can cross. */
  #expectsAnswer = false;

  constructor(send: (text: string) => void) {
    this.#send = send;
  }

  /** True while a request outlasts its wake. Only a timer can end its wait. */
  get isSpent(): boolean {
    return this.#state === "spent";
  }

  onRequest(): void {
    this.#state = "waiting";
  }

  onResponse(): void {
    this.#state = "idle";
  }

  /** Asks the bridge, once for each request. */
  ask(): void {
    if (this.#state !== "waiting") return;
    this.#state = "asked";
    this.#expectsAnswer = true;
    this.#send(WAKE);
  }

  /** Handles the answer of the bridge. Returns false if none was asked for. */
  onAnswer(): boolean {
    if (!this.#expectsAnswer) return false;
    this.#expectsAnswer = false;
    if (this.#state === "asked") this.#state = "spent";
    return true;
  }
}

/** Receives the events of a WebSocket. */
export interface SocketListener {
  onMessage(data: unknown): void;
  onClose(): void;
}

/**
 * The hibernatable WebSockets of one instance of an object. The platform delivers their events to
 * methods of the object.
 */
export class HibernatableSockets {
  readonly #ctx: DurableObjectState;
  readonly #listeners = new WeakMap<WebSocket, SocketListener>();
  readonly #lateMessages = new WeakMap<WebSocket, number>();

  /**
   * Closes the sockets of an earlier instance. Their state was in its memory, so for their brokers
   * an eviction is a restart.
   */
  constructor(ctx: DurableObjectState) {
    this.#ctx = ctx;
    for (const socket of ctx.getWebSockets()) {
      if (socket.readyState === WebSocket.OPEN)
        socket.close(SERVICE_RESTART, "the controller has restarted");
    }
  }

  accept(socket: WebSocket): void {
    this.#ctx.acceptWebSocket(socket);
  }

  listen(socket: WebSocket, listener: SocketListener): void {
    this.#listeners.set(socket, listener);
  }

  onMessage(socket: WebSocket, data: unknown): void {
    if (socket.readyState === WebSocket.OPEN) {
      this.#listeners.get(socket)?.onMessage(data);
      return;
    }
    // The platform reads a closed socket until its client closes it too, even after the client's
    // token is revoked. Only the end of the object stops that.
    const count = (this.#lateMessages.get(socket) ?? 0) + 1;
    this.#lateMessages.set(socket, count);
    if (count > MAX_LATE_MESSAGES) this.#ctx.abort("A client keeps sending on a closed WebSocket");
  }

  onClose(socket: WebSocket): void {
    this.#listeners.get(socket)?.onClose();
  }
}
