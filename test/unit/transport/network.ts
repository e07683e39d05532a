/**
 * A Kafka transport with the real dialer, and real listeners in front of the controllers of a
 * cluster in virtual time.
 */

import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { startDialer } from "../../../host/network/dialer/dialer.ts";
import { startKafkaFront } from "../../../host/network/front/kafka-front.ts";
import { readBytes, readHeader } from "../../../host/network/front/read-header.ts";
import { ListenerTls } from "../../../host/network/tls/listener-tls.ts";
import type { PeerCall } from "../../../src/controller/quorum/peers/peer-messages.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import type { Dialer } from "../../../workers/bindings/host.ts";
import type { ConnectionHeader } from "../../../workers/bindings/stream-header.ts";
import { KafkaTransport } from "../../../workers/machine/kafka-transport.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { testFolder } from "../../support/command.ts";

export type Properties = Readonly<Record<string, string>>;

export function listenerOf(protocol: string, properties: Properties = {}): Properties {
  return {
    "controller.listener.names": "CONTROLLER",
    listeners: "CONTROLLER://127.0.0.1:0",
    "listener.security.protocol.map": `CONTROLLER:${protocol}`,
    ...properties,
  };
}

async function tlsOf(properties: Properties): Promise<ListenerTls | null> {
  const protocol = properties["listener.security.protocol.map"]?.split(":")[1];
  if (protocol !== "SSL" && protocol !== "SASL_SSL") return null;
  const tls = await ListenerTls.open({
    listener: "CONTROLLER",
    protocol,
    properties,
    writeLine() {},
  });
  onTestFinished(() => tls.close());
  return tls;
}

/** Three controllers. The listener leads to one of them. */
export class Server {
  readonly cluster: Cluster;
  /** The controller that new connections reach. */
  controllerId: number;
  port = 0;
  /**
   * The connections that were ever accepted, and those that are open with the function that sends
   * their responses.
   */
  accepted = 0;
  readonly open = new Map<Socket, () => void>();
  /** The API key at the start of each chunk that has arrived. */
  readonly apiKeys: number[] = [];
  /** Connections whose bytes are dropped. */
  readonly silent = new Set<Socket>();

  /**
   * Whether new connections are closed without a response, as by a controller that cannot open its
   * database.
   */
  isClosing = false;

  private constructor(properties: Properties) {
    this.cluster = new Cluster({ seed: 1, properties });
    this.cluster.format();
    this.controllerId = this.cluster.leader();
    this.cluster.run(100);
  }

  static async start(properties = listenerOf("PLAINTEXT")): Promise<Server> {
    const server = new Server(properties);
    const socketPath = join(testFolder(), "kafka.sock");
    const worker = createServer((socket) => void server.#serve(socket).catch(() => undefined));
    await once(worker.listen(socketPath), "listening");
    const address = { listener: "CONTROLLER", host: "127.0.0.1", port: 0 };
    const tls = await tlsOf(properties);
    const front = await startKafkaFront({ ...address, tls, socketPath, writeLine() {} });
    onTestFinished(async () => {
      worker.close();
      await front.close();
    });
    server.port = front.port;
    return server;
  }

  /** Advances the virtual time, and sends the responses that are due. */
  run(ms: number): void {
    this.cluster.run(ms);
    for (const flush of this.open.values()) flush();
  }

  async #serve(socket: Socket): Promise<void> {
    socket.on("error", () => {}).on("close", () => this.open.delete(socket));
    if (this.isClosing) return void socket.destroy();
    const header = await readHeader<ConnectionHeader>(socket).catch(() => null);
    if (header === null) return void socket.destroy();
    const { principal, ...source } = header;
    const certificatePrincipal = principal ?? undefined;
    const stream = this.cluster.open(this.controllerId, { ...source, certificatePrincipal });
    this.accepted += 1;
    this.open.set(socket, () => {
      for (const frame of stream.frames.splice(0)) socket.write(withLengthPrefix(frame));
      if (stream.closeReason !== null) socket.end();
    });
    socket.on("data", (bytes: Buffer) => {
      if (this.silent.has(socket)) return;
      this.apiKeys.push(bytes.readInt16BE(4));
      stream.send(new Uint8Array(bytes));
      // Long enough for the delay of a failed authentication, and too short for a waiting fetch.
      this.run(this.apiKeys.at(-1) === APIS.saslAuthenticate.key ? 100 : 0);
    });
  }
}

/** The transport of a controller that knows one peer. Its timers advance only with `tick`. */
export class Client {
  readonly lines: Record<string, unknown>[] = [];
  readonly problems: unknown[] = [];
  readonly transport: KafkaTransport;
  readonly ownId: number;
  readonly peerId: number;
  clusterId: string;
  port: number;

  private constructor(server: Server, dialer: Dialer) {
    this.peerId = server.controllerId;
    this.ownId = (this.peerId % 3) + 1;
    this.clusterId = server.cluster.document.clusterId;
    this.port = server.port;
    this.transport = new KafkaTransport({
      dialer,
      ownId: this.ownId,
      quorum: () => ({
        clusterId: this.clusterId,
        generation: 0,
        isEmpty: false,
        endpoints: new Map([[this.peerId, this.#endpoint]]),
      }),
      onProblem: (_, problem) => this.problems.push(problem),
      log: (event, fields) => this.lines.push({ event, ...fields }),
    });
  }

  static async create(server: Server, properties = listenerOf("PLAINTEXT")): Promise<Client> {
    const path = join(testFolder(), "dialer.sock");
    const tls = await tlsOf(properties);
    const dialer = await startDialer({
      path,
      properties: new Map(Object.entries(properties)),
      tls,
    });
    onTestFinished(() => dialer.close());
    return new Client(server, { connect: () => workerSocket(connect(path)) });
  }

  get #endpoint() {
    return { name: "CONTROLLER", host: "127.0.0.1", port: this.port };
  }

  start(): void {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
    this.transport.start();
    onTestFinished(() => {
      this.transport.close();
      vi.useRealTimers();
    });
  }

  tick(count = 1): void {
    vi.advanceTimersByTime(count * 1000);
  }

  peerCall(bytes: Uint8Array): PeerCall {
    const { peerId: voterId } = this;
    return {
      kind: "peer-call",
      voterId,
      endpoint: this.#endpoint,
      correlationId: 0,
      bytes,
      timeoutMs: 2000,
    };
  }

  call(bytes: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) =>
      this.transport.call(this.peerCall(bytes), { resolve, reject }),
    );
  }
}

/** The part of workerd's socket that the transport uses, on a socket of Node. */
function workerSocket(socket: Socket): ReturnType<Dialer["connect"]> {
  socket.on("error", () => {});
  const reader = {
    readAtLeast: async (size: number) => ({ value: await readBytes(socket, size) }),
    async read() {
      const first = await readBytes(socket, 1).catch(() => null);
      if (first === null) return { done: true };
      return { value: Uint8Array.from([...first, ...(socket.read() ?? [])]) };
    },
  };
  const writer = { write: async (bytes: Uint8Array) => socket.write(bytes), close: async () => {} };
  return {
    opened: Promise.resolve(),
    closed: Promise.resolve(),
    readable: { getReader: () => reader },
    writable: { getWriter: () => writer },
    close: async () => socket.destroy(),
  } as never;
}

/**
 * Resolves when `isDone` holds. Unlike `expect.poll`, it does not advance the timers of the
 * transport.
 */
export async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 1));
}
