/** A reverse proxy on loopback that fails chosen requests, as proxies and the platform do. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { LOOPBACK } from "../../../host/ports.ts";

/** A status is that of a page of the proxy. "silence" keeps the connection open. */
export type Fault = number | "reset" | "silence";

export const REDIRECT_TARGET = "https://moved.invalid/login";

export class FaultyFront {
  url = "";
  /** The first line and the headers of each request. */
  readonly requests: string[] = [];
  /** For each failed request, resolves when its connection has closed. */
  readonly failed: Promise<unknown>[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #silent = new WeakSet<Socket>();
  #plan: { readonly fault: Fault; readonly pattern: RegExp; count: number } | null = null;

  /** Listens until the signal aborts. */
  static async start(target: string, signal: AbortSignal): Promise<FaultyFront> {
    const front = new FaultyFront();
    const server = createServer((socket) => front.#accept(socket, Number(new URL(target).port)));
    await once(server.listen({ port: 0, host: LOOPBACK, signal }), "listening");
    signal.addEventListener("abort", () => front.cut());
    front.url = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
    return front;
  }

  /** Fails the next `count` requests that match. */
  fail(fault: Fault, pattern = /./, count = 1): void {
    this.#plan = { fault, pattern, count };
  }

  /** Closes all connections. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** The open connections drop their bytes from now on, as after the failover of a NAT gateway. */
  silence(): void {
    for (const socket of this.#sockets) this.#silent.add(socket);
  }

  #accept(socket: Socket, port: number): void {
    const upstream = connect(port, LOOPBACK).on("error", () => undefined);
    this.#sockets.add(socket.on("error", () => undefined));
    socket.on("close", () => upstream.destroy());
    upstream.on("close", () => this.#silent.has(socket) || socket.end());
    upstream.on("data", (bytes) => this.#silent.has(socket) || socket.write(bytes));
    socket.on("data", (bytes: Buffer) => {
      const [head] = /^[A-Z]+ \S+ HTTP\/1.1\r\n(.+\r\n)*/.exec(bytes.toString("latin1")) ?? [];
      if (head !== undefined) this.#onRequest(head, socket);
      if (!this.#silent.has(socket)) upstream.write(bytes);
    });
  }

  #onRequest(head: string, socket: Socket): void {
    this.requests.push(head);
    const plan = this.#plan;
    if (plan === null || plan.count === 0 || !plan.pattern.test(head)) return;
    plan.count -= 1;
    this.#silent.add(socket);
    this.failed.push(new Promise((closed) => socket.once("close", closed)));
    if (plan.fault === "reset") socket.resetAndDestroy();
    else if (plan.fault !== "silence") socket.end(pageOf(plan.fault));
  }
}

function pageOf(status: number): string {
  const headers = ["Connection: close", "Content-Type: text/html", `Location: ${REDIRECT_TARGET}`];
  return [`HTTP/1.1 ${status} Proxy`, ...headers, "", "<h1>proxy</h1>"].join("\r\n");
}
