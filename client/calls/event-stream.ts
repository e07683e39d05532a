/** Parses server-sent events from a byte stream, independent of its chunks (HTML standard, section 9.2). */

export interface ServerSentEvent {
  /** The id of this event, which is not inherited from an earlier one as in browsers; null when it has none. */
  readonly id: string | null;
  /** Null for an event without data, which only reports the position of the stream. */
  readonly data: string | null;
}

/** Larger than any event of the log. */
const MAX_CHARACTERS = 2 ** 26;

export class EventStreamParser {
  /** The reconnection time that the stream has sent; null before. */
  retryMs: number | null = null;
  readonly #decoder = new TextDecoder();
  #rest = "";
  #endsWithReturn = false;
  #id: string | null = null;
  #data: string[] = [];

  /** Adds bytes; returns the events that they complete. */
  push(bytes: Uint8Array): ServerSentEvent[] {
    let text = this.#decoder.decode(bytes, { stream: true });
    if (text === "") return [];
    // CR LF is one line end, also when it is split between chunks.
    if (this.#endsWithReturn && text.startsWith("\n")) text = text.slice(1);
    this.#endsWithReturn = text === "" ? false : text.endsWith("\r");
    const lines = (this.#rest + text).split(/\r\n|\r|\n/);
    this.#rest = lines.pop() ?? "";
    if (this.#rest.length > MAX_CHARACTERS) {
      throw new Error(`an event has more than ${MAX_CHARACTERS} characters`);
    }
    const events: ServerSentEvent[] = [];
    for (const line of lines) {
      if (line === "") this.#end(events);
      else this.#take(line);
    }
    return events;
  }

  #end(events: ServerSentEvent[]): void {
    const data = this.#data.length === 0 ? null : this.#data.join("\n");
    if (this.#id !== null || data !== null) events.push({ id: this.#id, data });
    this.#id = null;
    this.#data = [];
  }

  #take(line: string): void {
    const [, field = "", value = ""] = /^([^:]*)(?:: ?([\s\S]*))?$/.exec(line) ?? [];
    if (field === "data") this.#data.push(value);
    else if (field === "id" && !value.includes("\0")) this.#id = value;
    else if (field === "retry" && /^\d+$/.test(value)) this.retryMs = Number(value);
  }
}
