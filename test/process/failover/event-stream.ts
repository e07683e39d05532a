/** Parses Server-Sent Events as browsers do: only complete events count, and an id counts even without data. */

export interface Event {
  /** The last id in the stream; null before the first one. */
  readonly id: string | null;
  readonly data: string;
}

export class EventStream {
  readonly #decoder = new TextDecoder();
  #rest = "";
  /** The Last-Event-ID that a browser would send; null for none. */
  lastEventId: string | null;

  constructor(lastEventId: string | null) {
    this.lastEventId = lastEventId;
  }

  /** Returns the events that `piece` completes. An incomplete event at the end of the stream is dropped. */
  push(piece: Uint8Array): Event[] {
    const blocks = (this.#rest + this.#decoder.decode(piece, { stream: true })).split("\n\n");
    this.#rest = blocks.pop() ?? "";
    return blocks.flatMap((block) => this.#read(block));
  }

  #read(block: string): Event[] {
    const data: string[] = [];
    for (const line of block.split("\n")) {
      const colon = line.indexOf(":");
      const name = colon === -1 ? line : line.slice(0, colon);
      const value = colon === -1 ? "" : line.slice(colon + 1).replace(/^ /, "");
      if (name === "id") this.lastEventId = value;
      if (name === "data") data.push(value);
    }
    return data.length === 0 ? [] : [{ id: this.lastEventId, data: data.join("\n") }];
  }
}
