// Opens the connections of the Worker to other controllers. workerd can neither reload certificates nor say why a connection
// has failed, so the host resolves the name, connects, negotiates and authenticates. Then it forwards the bytes.

import { lookup } from "node:dns";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls, TLSSocket } from "node:tls";
import {
  controllerListeners,
  type Properties,
  usesTls,
} from "../../src/controller/properties/listeners.ts";
import { voterLogin } from "../../src/controller/properties/sasl-config.ts";
import type { SaslLogin } from "../../src/protocol/sasl/sasl-client.ts";
import { type DialRequest, type DialResult, PeerFailure } from "../../workers/bindings/dial.ts";
import { encodeHeader } from "../../workers/bindings/stream-header.ts";
import { readHeader } from "../front/read-header.ts";
import { tlsFailure } from "../tls/tls-failures.ts";
import { handshake } from "./handshake.ts";
import { sharedLookup } from "./shared-lookup.ts";

export interface DialerOptions {
  /** The Unix socket on which the dialer listens, in a private folder. See `dialerConfig`. */
  readonly path: string;
  /** The properties file. Its first controller listener determines the security protocol. */
  readonly properties: Properties;
  /** `ListenerTls.clientOptions` of that listener. Called for each connection, and only if its protocol has TLS. */
  readonly tlsOptions: (host: string, nodeId?: number) => ConnectionOptions;
}

export interface RunningDialer {
  /** Closes the socket and all connections. */
  close(): Promise<void>;
}

interface Security {
  readonly tlsOptions: DialerOptions["tlsOptions"] | null;
  readonly login: SaslLogin | null;
}

/** For TCP alone. Its retransmissions back off, so a new attempt finds a repaired network or a new address sooner. */
const CONNECT_TIMEOUT_MS = 2500;
/** For all steps together: the default of Kafka's socket.connection.setup.timeout.ms. */
const SETUP_TIMEOUT_MS = 10_000;
/** The TLS alerts with which a server refuses the certificate of a client. */
const CERTIFICATE_ALERT = /ALERT_.*(CERTIFICATE|UNKNOWN_CA)/;
const LOOKUP = sharedLookup(lookup);

/** Resolves when the dialer listens. Throws a RangeError for invalid properties. */
export async function startDialer(options: DialerOptions): Promise<RunningDialer> {
  const [{ securityProtocol }] = controllerListeners(options.properties).listeners;
  const security = {
    tlsOptions: usesTls(securityProtocol) ? options.tlsOptions : null,
    login: voterLogin(options.properties),
  };
  const sockets = new Set<Socket>();
  const server = createServer((worker) => {
    sockets.add(worker);
    worker.on("error", () => {}).on("close", () => sockets.delete(worker));
    serve(worker, security).catch(() => worker.destroy());
  });
  rmSync(options.path, { force: true });
  await once(server.listen(options.path), "listening");
  return {
    async close() {
      const closed = once(server.close(), "close");
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

async function serve(worker: Socket, security: Security): Promise<void> {
  const peer = open(await readHeader<DialRequest>(worker), security);
  worker.on("close", () => peer.destroy());
  const result = await setUp(peer, security);
  worker.write(encodeHeader(result));
  if (result.kind === "failed") {
    peer.destroy();
    worker.resume().end();
    return;
  }
  peer.on("close", () => worker.destroySoon());
  worker.pipe(peer).pipe(worker);
}

/** Node keeps no cache of addresses, so each call resolves the name again. */
function open({ host, port, nodeId }: DialRequest, { tlsOptions }: Security): Socket {
  const address = { host, port, lookup: LOOKUP };
  const socket =
    tlsOptions === null
      ? connect(address)
      : connectTls({ ...tlsOptions(host, nodeId), ...address });
  if (socket instanceof TLSSocket) ignoreIssuers(socket);
  return socket.setNoDelay(true).on("error", () => {});
}

/**
 * To check the host name, Node converts the verified certificate and also the unverified issuers that the server has added. It
 * crashes the process at an extended key usage that OpenSSL cannot print.
 */
function ignoreIssuers(socket: TLSSocket): void {
  const read = socket.getPeerCertificate.bind(socket);
  Object.assign(socket, { getPeerCertificate: () => read(false) });
}

async function setUp(peer: Socket, { login }: Security): Promise<DialResult> {
  const expire = (timeoutMs: number) => {
    const failure = new PeerFailure("unreachable", `no response in ${timeoutMs} ms`);
    return setTimeout(() => peer.destroy(failure), timeoutMs);
  };
  const setupTimer = expire(SETUP_TIMEOUT_MS);
  let connectTimer: ReturnType<typeof expire> | undefined;
  let isConnected = false;
  peer.once("connectionAttempt", () => {
    connectTimer = expire(CONNECT_TIMEOUT_MS);
  });
  peer.once("connect", () => {
    isConnected = true;
    clearTimeout(connectTimer);
  });
  try {
    return { kind: "connected", ...(await handshake(peer, login)) };
  } catch (error) {
    const { cause, message } = failureOf(error, peer, isConnected);
    return { kind: "failed", cause, detail: message };
  } finally {
    clearTimeout(setupTimer);
    clearTimeout(connectTimer);
  }
}

function failureOf(error: unknown, peer: Socket, isConnected: boolean): PeerFailure {
  if (error instanceof PeerFailure) return error;
  // A name with several addresses fails with one error for each.
  const first = error instanceof AggregateError ? error.errors[0] : error;
  const { code = "", message } = first as Error & { code?: string };
  if (!isConnected) return new PeerFailure("unreachable", message);
  const reason = tlsFailure(first);
  if (reason !== null) {
    const isUntrusted =
      (peer instanceof TLSSocket && peer.authorizationError) || CERTIFICATE_ALERT.test(code);
    return new PeerFailure(isUntrusted ? "untrusted-certificate" : "handshake-failed", reason);
  }
  const certificate =
    peer instanceof TLSSocket ? ", and that it trusts the certificate of this controller" : "";
  const advice = `Check that it uses the same security protocol${certificate}`;
  return new PeerFailure("handshake-failed", `${message}. ${advice}`);
}
