/**
 * A small Kafka client for the demo, tests and benchmarks: one TCP connection with typed requests
 * and responses, many of them in flight. It sends requests unchanged, so it can also send invalid
 * ones.
 */

import { connect, type Socket } from "node:net";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { FrameSplitter, withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";

export class ConnectionLost extends Error {
  override readonly name = "ConnectionLost";
}

interface Waiting {
  resolve(frame: Uint8Array): void;
  reject(error: Error): void;
}

export class KafkaClient {
  readonly #socket: Socket;
  readonly #splitter = new FrameSplitter(64 * 1024 * 1024);
  readonly #waiting: Waiting[] = [];
  #correlationId = 0;
  #lost: Error | null = null;
  /** Resolves when the connection has ended, for any reason. */
  readonly closed: Promise<void>;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on("data", (bytes: Buffer) => {
      for (const frame of this.#splitter.push(bytes)) this.#waiting.shift()?.resolve(frame);
    });
    this.closed = new Promise((resolve) => {
      socket.on("error", () => {});
      socket.on("close", () => {
        this.#lost = new ConnectionLost("the connection was closed");
        for (const { reject } of this.#waiting.splice(0)) reject(this.#lost);
        resolve();
      });
    });
  }

  static open(port: number): Promise<KafkaClient> {
    return new Promise((resolve, reject) => {
      const socket = connect(port, "127.0.0.1");
      socket.once("error", reject);
      socket.once("connect", () => {
        socket.off("error", reject);
        resolve(new KafkaClient(socket));
      });
    });
  }

  /** Sends a request at `version` (by default the newest) and waits for its response. */
  async call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version: number = APIS[api].request.maxVersion,
  ): Promise<ResponseOf<N>> {
    const correlationId = this.#correlationId++;
    const request = encodeRequest({ api, version, correlationId, clientId: "test", body });
    const response = decodeResponse(api, version, await this.exchange(request));
    if (response.correlationId !== correlationId) {
      throw new Error(`response ${response.correlationId} to request ${correlationId}`);
    }
    return response.body;
  }

  /** Sends a frame unchanged and returns the next response, with header and body. */
  exchange(frame: Uint8Array): Promise<Uint8Array> {
    if (this.#lost !== null) return Promise.reject(this.#lost);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      // One write, as Kafka's clients do: with two, the first would wake up the other side for
      // nothing.
      this.write(withLengthPrefix(frame));
    });
  }

  /** Sends bytes that need not be a frame. */
  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  close(): void {
    this.#socket.destroy();
  }
}
