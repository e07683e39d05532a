// Lets a sole voter sleep between the messages from its bridges, which saves money. Cloudflare does
// not bill an object that has no timer, no pending call and only hibernatable WebSockets.
//
// The difficulty is that a broker's fetch waits 500 ms for records, and without a timer the
// controller cannot end that wait. So it uses the bridge as its timer: it sends the text `WAKE`,
// and the bridge sends it back when the time is up. `runtime/sleep.ts` decides when to sleep, and
// docs/internals/parking.md describes the whole scheme.

/** A client sends this header, with any value, if it answers the text `WAKE`. */
export const WAKE_HEADER = "Quorate-Wake";
/**
 * The controller sends this text to ask for a wake-up. The bridge sends it back `WAKE_AFTER_MS`
 * after it sent its current request, unless the response has arrived by then.
 */
export const WAKE = "wake";
/** The 500 ms that a stock broker's fetch waits for records, plus a margin for network jitter. */
export const WAKE_AFTER_MS = 505;

/** A close code of RFC 6455's registry. */
const SERVICE_RESTART = 1012;
/**
 * How many messages we tolerate on a socket after closing it. A whole request may still be in
 * flight, so this is twice the number of messages in the largest request.
 */
const MAX_LATE_MESSAGES = 4096;

/**
 * Tracks the wake-up for the current request on one connection. A bridge sends one request at a
 * time. The state is "waiting" when a request has arrived, "asked" once we have sent `WAKE`, and
 * "spent" once the bridge has sent it back. The response returns the state to "idle".
 */
export class WakeRequest {
  readonly #send: (text: string) => void;
  #state: "idle" | "waiting" | "asked" | "spent" = "idle";
  /** Stays true after we respond, because the bridge's `WAKE` may already be on its way. */
  #expectsAnswer = false;

  constructor(send: (text: string) => void) {
    this.#send = send;
  }

  /**
   * Whether the request is still waiting after its one wake-up. The controller then needs a real
   * timer.
   */
  get isSpent(): boolean {
    return this.#state === "spent";
  }

  onRequest(): void {
    this.#state = "waiting";
  }

  onResponse(): void {
    this.#state = "idle";
  }

  /** Asks the bridge for a wake-up, at most once per request. */
  ask(): void {
    if (this.#state !== "waiting") return;
    this.#state = "asked";
    this.#expectsAnswer = true;
    this.#send(WAKE);
  }

  /** Handles a `WAKE` from the bridge. Returns false if we did not ask for it. */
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
   * Closes any sockets that have outlived an earlier instance of the object. Their connection state
   * was lost with its memory, so the brokers have to reconnect as after a restart.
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
    // The platform keeps delivering messages until the client closes its side too, even if we
    // closed the socket because its token was revoked. Only aborting the object stops that.
    const count = (this.#lateMessages.get(socket) ?? 0) + 1;
    this.#lateMessages.set(socket, count);
    if (count > MAX_LATE_MESSAGES) this.#ctx.abort("A client keeps sending on a closed WebSocket");
  }

  onClose(socket: WebSocket): void {
    this.#listeners.get(socket)?.onClose();
  }
}
