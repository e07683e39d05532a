/**
 * A front with a server in the place of workerd, and clients of it. Everything ends with the test.
 */

import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { onTestFinished } from "vitest";
import { type KafkaFrontOptions, startKafkaFront } from "../../host/network/front/kafka-front.ts";
import { readHeader } from "../../host/network/front/read-header.ts";
import { ListenerTls } from "../../host/network/tls/listener-tls.ts";
import type { TlsProtocol } from "../../host/network/tls/tls-properties.ts";
import type { ConnectionHeader } from "../../workers/bindings/stream-header.ts";
import { testFolder } from "./command.ts";

type Properties = Readonly<Record<string, string>>;

/** Collects the events of the log, without their times. */
export class Events {
  readonly all: Record<string, string>[] = [];

  readonly writeLine = (line: string): void => {
    const { time: _, ...event } = JSON.parse(line);
    this.all.push(event);
  };

  get reasons(): (string | undefined)[] {
    return this.all.map(({ reason }) => reason);
  }
}

export async function openTls(
  properties: Properties,
  protocol: TlsProtocol = "SSL",
  events = new Events(),
): Promise<ListenerTls> {
  const listener = protocol === "HTTPS" ? protocol : "CONTROLLER";
  const tls = await ListenerTls.open({
    listener,
    protocol,
    properties,
    writeLine: events.writeLine,
  });
  onTestFinished(() => tls.close());
  return tls;
}

/** `properties` is null for a listener without TLS. */
export async function startedFront(
  properties: Properties | null,
  { protocol, ...options }: Partial<KafkaFrontOptions> & { readonly protocol?: TlsProtocol } = {},
) {
  const events = new Events();
  const tls = properties && (await openTls(properties, protocol, events));
  const socketPath = join(testFolder(), "kafka");
  /** The connections that have reached the server. It echoes their bytes. */
  const forwarded: { header: ConnectionHeader; socket: Socket }[] = [];
  const server = createServer({ allowHalfOpen: true }, async (socket) => {
    socket.on("error", () => undefined);
    const header = await readHeader<ConnectionHeader>(socket).catch(() => null);
    if (header === null) return void socket.end();
    forwarded.push({ header, socket });
    socket.pipe(socket);
  });
  await once(server.listen(socketPath), "listening");
  const address = { listener: "CONTROLLER", host: "127.0.0.1", port: 0 };
  const { writeLine } = events;
  const front = await startKafkaFront({ ...address, tls, socketPath, writeLine, ...options });
  onTestFinished(async () => {
    await front.close();
    server.close();
  });
  return { port: front.port, tls: tls as ListenerTls, events, forwarded };
}

export function tcpClient(port: number, localAddress = "127.0.0.1"): Socket {
  return connect({ port, host: "127.0.0.1", localAddress }).on("error", () => undefined);
}

export function tlsClient(port: number, options: ConnectionOptions): TLSSocket {
  return connectTls({ port, host: "127.0.0.1", ...options }).on("error", () => undefined);
}

/**
 * Sends a text, and returns the first bytes of the response; null if the connection closes instead.
 */
export function exchange(socket: Socket, text = "hello"): Promise<string | null> {
  socket.write(text);
  return new Promise((resolve) => {
    socket.once("data", (bytes) => resolve(String(bytes))).once("close", () => resolve(null));
  });
}

/** Resolves when the connection has ended, also with an error. */
export function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (socket.closed) resolve();
    else socket.resume().once("close", () => resolve());
  });
}
