// `quorate bridge`: runs beside brokers. It listens on one TCP port per controller and forwards each
// connection over a WebSocket to that controller, with backpressure in both directions.

import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import WebSocket from "ws";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { isBrokerPrincipal } from "../../src/controller/authorization/broker-principal.ts";
import {
  ECHO_HEADER,
  VOTERS_CHANGED,
  VOTERS_HEADER,
} from "../../workers/controller/websocket-connection.ts";
import { printable } from "../output/table.ts";
import { BridgePorts } from "./bridge-ports.ts";
import { BridgeToken } from "./bridge-token.ts";
import { keepAlive } from "./keep-alive.ts";
import { RequestGate } from "./request-gate.ts";

/** What to bridge. */
interface BridgeOptions {
  /** The base URL of the gateway: http, https, ws or wss. */
  url: string;
  /** The local TCP port of each controller, by id. */
  ports: ReadonlyMap<number, number>;
  /** The access token sent with each connection; absent when authentication is off. */
  token?: string | undefined;
  /** Read again for each connection, so that the token can be replaced. */
  tokenFile?: string | undefined;
  /** Receives one line when a controller becomes unreachable or reachable again. */
  print: (line: string) => void;
  /** Called when the voters have changed, or may have while no connection was open. */
  onVotersStale?: () => void;
}

/** A running bridge. */
export interface Bridge extends Pick<BridgePorts, "follow" | "close"> {
  readonly token: BridgeToken;
}

export const TOKEN_ADVICE =
  "Pass a token from `quorate token create --principal Broker:bridge` with --token-file or QUORATE_TOKEN. Each cluster has its own; check --cluster.";

/** By the status with which the gateway refuses a connection. */
const ADVICE: Readonly<Record<number, string>> = {
  401: `${TOKEN_ADVICE} The bridge waits for another token in the file, or for a restart.`,
  403: TOKEN_ADVICE,
  404: "Unless the controller was just removed, check that --url is the base URL of the gateway, and that `quorate cluster list` shows the cluster as active.",
  426: "A proxy in between must forward the headers Upgrade and Connection.",
};

const MAX_MESSAGE_BYTES = 33_554_432;
const CONNECT_TIMEOUT_MS = 10_000;
const MAX_MESSAGE_LENGTH = 300;
const MAX_BODY_LENGTH = 65_536;

/** Starts listening; the controllers need not be reachable yet. */
export async function startBridge(options: BridgeOptions): Promise<Bridge> {
  const token = new BridgeToken(options.token, options.tokenFile);
  const links = new Map<number, Link>();
  const ports = new BridgePorts((controllerId, socket) => {
    const link = links.get(controllerId) ?? new Link(controllerId, token, options);
    links.set(controllerId, link);
    link.forward(socket);
  });
  const [failure] = await ports.follow(options.ports, []);
  if (failure === undefined) return Object.assign(ports, { token });
  await ports.close();
  throw failure.error;
}

/** Prints a warning unless the access token is restricted to what brokers do. */
export async function warnOfPermissions(
  client: QuorateClient,
  print: (line: string) => void,
): Promise<void> {
  // The first connection reports an unreachable gateway or an invalid token.
  const principal = await client.caller().then(
    ({ value }) => value.principal,
    () => null,
  );
  if (principal === null || isBrokerPrincipal(principal)) return;
  print(
    `Warning: every local process gets the permissions of ${printable(principal)} through this bridge. Use a token from \`quorate token create --principal Broker:bridge\`.`,
  );
}

/** Forwards connections to one controller. */
class Link {
  readonly #controllerId: number;
  readonly #url: URL;
  readonly #print: (line: string) => void;
  readonly #token: BridgeToken;
  readonly #onVotersStale: () => void;
  /** The printed problems since the last connection was opened: HTTP statuses, or 0 without a response. */
  readonly #problems = new Set<number>();

  constructor(controllerId: number, token: BridgeToken, options: BridgeOptions) {
    this.#controllerId = controllerId;
    this.#print = (line) => options.print(printable(line));
    this.#token = token;
    this.#onVotersStale = () => options.onVotersStale?.();
    this.#url = new URL(`controllers/${controllerId}/kafka`, `${options.url.replace(/\/+$/, "")}/`);
    this.#url.protocol = this.#url.protocol.replace("http", "ws");
  }

  /** Forwards one TCP connection until either side closes it. The socket must be paused. */
  forward(socket: Socket): void {
    const token = this.#token.current();
    if (token === null) {
      socket.destroy();
      return;
    }
    const remote = new WebSocket(this.#url, {
      perMessageDeflate: false,
      maxPayload: MAX_MESSAGE_BYTES,
      handshakeTimeout: CONNECT_TIMEOUT_MS,
      headers: {
        ...(token && { authorization: `Bearer ${token}` }),
        [ECHO_HEADER]: "true",
        [VOTERS_HEADER]: "true",
      },
    });
    const requests = new RequestGate((bytes, onSent) => remote.send(bytes, onSent));
    remote.once("open", () => {
      this.#onConnected();
      this.#onVotersStale();
      keepAlive(remote);
      socket.pipe(requests);
    });
    remote.on("message", (bytes: Buffer, isBinary) => {
      if (!isBinary)
        return String(bytes) === VOTERS_CHANGED
          ? this.#onVotersStale()
          : remote.send(String(bytes));
      if (!socket.write(bytes)) remote.pause();
      requests.onResponseBytes(bytes);
    });
    socket.on("drain", () => remote.resume());
    socket.once("end", () => remote.close());
    socket.once("error", () => remote.terminate());
    socket.once("close", () => remote.close());
    // A paused socket would never see that the client has closed its side.
    remote.once("close", () => socket.unpipe().resume().end());
    let isRejected = false;
    remote.once("unexpected-response", (request, response) => {
      isRejected = true;
      if (response.statusCode === 401) this.#token.onRefused(token);
      void this.#onRejected(response).finally(() => {
        request.destroy();
        socket.destroy();
      });
    });
    remote.once("error", (error) => {
      if (!isRejected) this.#onUnreachable((error as NodeJS.ErrnoException).code ?? error.message);
      socket.destroy();
    });
  }

  async #onRejected(response: IncomingMessage): Promise<void> {
    const status = response.statusCode ?? 0;
    if (status === 404 || status === 410) this.#onVotersStale();
    const advice = ADVICE[status] ?? "The next connection tries again.";
    this.#report(
      status,
      `refused the connection: ${this.#url.href}: ${status} ${await messageOf(response)} ${advice}`,
    );
  }

  #onUnreachable(reason: string): void {
    this.#report(
      0,
      `is unreachable: ${this.#url.href}: ${reason}. The next connection tries again.`,
    );
  }

  #report(status: number, problem: string): void {
    if (!this.#problems.has(status)) this.#print(`controller ${this.#controllerId} ${problem}`);
    this.#problems.add(status);
  }

  #onConnected(): void {
    if (this.#problems.size > 0) this.#print(`controller ${this.#controllerId} is reachable again`);
    this.#problems.clear();
  }
}

/** The error message in a response of the gateway, or the start of its body, on one line. */
async function messageOf(response: IncomingMessage): Promise<string> {
  let text = "";
  try {
    for await (const chunk of response.setEncoding("utf8")) {
      text += chunk;
      if (text.length > MAX_BODY_LENGTH) break;
    }
    text = String((JSON.parse(text) as { message?: unknown }).message ?? text);
  } catch {
    // A body that is not JSON is shown unchanged.
  }
  return text.replaceAll(/\s+/g, " ").slice(0, MAX_MESSAGE_LENGTH);
}
