// The messages of one replica: a file with a line of JSON for each, and a copy in memory.

import * as fs from "node:fs";

export interface Message {
  /** The leader epoch in which the message was written. */
  readonly epoch: number;
  readonly value: string;
}

const linesOf = (messages: readonly Message[]) =>
  messages.map((message) => `${JSON.stringify(message)}\n`).join("");

export class MessageLog {
  /** The index of a message is its offset. */
  readonly messages: Message[];
  readonly #path: string;
  readonly #file: number;

  constructor(path: string) {
    this.#path = path;
    this.#file = fs.openSync(path, "a+");
    // A crash can leave half a line at the end.
    const lines = fs.readFileSync(this.#file, "utf8").split("\n").slice(0, -1);
    this.messages = lines.map((line) => JSON.parse(line));
    this.truncate(this.messages.length);
  }

  get endOffset(): number {
    return this.messages.length;
  }

  /** Does not wait for the disk. As in Kafka, the other replicas protect a message until then. */
  append(messages: readonly Message[]): void {
    fs.appendFileSync(this.#file, linesOf(messages));
    this.messages.push(...messages);
  }

  truncate(endOffset: number): void {
    this.messages.length = endOffset;
    fs.ftruncateSync(this.#file, Buffer.byteLength(linesOf(this.messages)));
  }

  flush(): void {
    fs.fsyncSync(this.#file);
  }

  close(): void {
    this.flush();
    fs.closeSync(this.#file);
  }

  delete(): void {
    fs.closeSync(this.#file);
    fs.rmSync(this.#path);
  }
}
