// Opens the Worker's connections to other controllers. The host does this because workerd can
// neither reload certificates nor say why a connection failed.
//
// The Worker connects to the dialer's Unix socket and sends a `DialRequest`. The dialer resolves
// the name, connects, and performs the TLS, ApiVersions and SASL handshakes. It replies with a
// `DialResult`, and then forwards bytes in both directions.

import { lookup } from "node:dns";
import { type EventEmitter, once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer, type LookupFunction, type Socket } from "node:net";
import type { Transform } from "node:stream";
import { TLSSocket } from "node:tls";
import type { Properties } from "../../../src/controller/config/properties/listeners.ts";
import { voterLogin } from "../../../src/controller/config/properties/sasl-config.ts";
import type { SaslLogin } from "../../../src/protocol/sasl/sasl-client.ts";
import { encodeHeader } from "../../../workers/bindings/stream-header.ts";
import { type DialRequest, type DialResult, PeerFailure } from "../../../workers/machine/dial.ts";
import { withPrivateUmask } from "../../storage/secrets/private-files.ts";
import { readHeader } from "../front/read-header.ts";
import type { ListenerTls } from "../tls/listener-tls.ts";
import { certificateFailure, firstError, tlsFailure } from "../tls/tls-failures.ts";
import { handshake } from "./handshake.ts";

type Callback = Parameters<LookupFunction>[2];

/**
 * Wraps `lookup` so that concurrent lookups of a name share one call. Results are not cached. All
 * callers must pass the same options.
 */
export function sharedLookup(lookup: LookupFunction): LookupFunction {
  const waiting = new Map<string, Callback[]>();
  return (host, options, callback) => {
    const others = waiting.get(host);
    if (others !== undefined) {
      others.push(callback);
      return;
    }
    const callbacks = [callback];
    lookup(host, options, (...result) => {
      waiting.delete(host);
      for (const each of callbacks) each(...result);
    });
    waiting.set(host, callbacks);
  };
}

/**
 * Wraps `lookup` so that each `turn` puts a different address first, or with `isExact` returns only
 * that address. As in Kafka's clients, only the first address family takes turns, since an IPv4 and
 * an IPv6 address are taken to be one server. We sort because name servers vary the order.
 */
export function lookupInTurn(
  lookup: LookupFunction,
  { turn, isExact }: Pick<DialRequest, "turn" | "isExact">,
): LookupFunction {
  return (host, options, callback) =>
    lookup(host, options, (error, found, family) => {
      if (turn === undefined || !Array.isArray(found)) return callback(error, found, family);
      const servers = found
        .filter((one) => one.family === found[0]?.family)
        .filter((one, index, all) => all.findIndex((a) => a.address === one.address) === index)
        .sort((a, b) => (a.address < b.address ? -1 : 1));
      if (servers.length < 2) return callback(error, found);
      const chosen = servers.splice(turn % servers.length, 1);
      callback(error, isExact ? chosen : [...chosen, ...found.filter((one) => one !== chosen[0])]);
    });
}

export interface DialerOptions {
  /** The Unix socket on which the dialer listens, in a private folder. See `dialerConfig`. */
  readonly path: string;
  /** The properties file. Its first controller listener determines the security protocol. */
  readonly properties: Properties;
  /** The TLS settings of the first controller listener, or null if it does not use TLS. */
  readonly tls: ListenerTls | null;
}

export interface RunningDialer {
  /** Closes the socket and all connections. */
  close(): Promise<void>;
}

export interface Security {
  readonly tls: ListenerTls | null;
  readonly login: SaslLogin | null;
  /**
   * Creates the stream through which the requests of a connection pass. Its error closes the
   * connection.
   */
  readonly filter?: () => Transform;
}

/**
 * The time limit for the TCP connection alone. TCP's retransmissions back off, so a new attempt
 * notices a repaired network or a new address sooner.
 */
const CONNECT_TIMEOUT_MS = 2500;
/** The time limit for the whole setup. It is Kafka's default socket.connection.setup.timeout.ms. */
const SETUP_TIMEOUT_MS = 10_000;
/** The TLS alerts with which a server refuses the certificate of a client. */
const CERTIFICATE_ALERT = /ALERT_.*(CERTIFICATE|UNKNOWN_CA)/;
const LOOKUP = sharedLookup(lookup);

/** Resolves when the dialer listens. Throws a RangeError for invalid properties. */
export async function startDialer({
  path,
  tls,
  properties,
}: DialerOptions): Promise<RunningDialer> {
  return await startSecuredDialer(path, { tls, login: voterLogin(properties) });
}

/** Like `startDialer`, but takes the security settings instead of a controller's properties. */
export async function startSecuredDialer(path: string, security: Security): Promise<RunningDialer> {
  const sockets = new Set<Socket>();
  const server = createServer((worker) => {
    sockets.add(worker);
    worker.on("error", () => {}).on("close", () => sockets.delete(worker));
    serve(worker, security).catch(() => worker.destroy());
  });
  // A failed accept, for example without a free descriptor, must not end the process.
  server.on("error", () => {});
  rmSync(path, { force: true });
  await once(
    withPrivateUmask(() => server.listen(path)),
    "listening",
  );
  return {
    async close() {
      const closed = once(server.close(), "close");
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

async function serve(worker: Socket, security: Security): Promise<void> {
  const request = await readHeader<DialRequest>(worker);
  const [peer, result] = await setUp(worker, request, security);
  worker.write(encodeHeader(result));
  if (result.kind === "failed") {
    peer.destroy();
    worker.resume().end();
    return;
  }
  peer.on("close", () => worker.destroySoon());
  const filter = security.filter?.().on("error", () => worker.destroy());
  (filter ? worker.pipe(filter) : worker).pipe(peer).pipe(worker);
}

/**
 * Connects, negotiates and authenticates. The returned socket closes when `owner` emits `close`.
 */
export async function setUp(
  owner: EventEmitter,
  { host, port, nodeId, ...order }: DialRequest,
  { tls, login }: Security,
): Promise<[Socket, DialResult]> {
  // Node keeps no cache of addresses, so each connection resolves the name again.
  const lookup = lookupInTurn(LOOKUP, order);
  const tcp = connect({ host, port, lookup, noDelay: true }).on("error", () => {});
  let peer = tcp;
  // Destroy `peer`, not `tcp`. Node can crash on a write to a TLS socket whose TCP socket is
  // destroyed.
  owner.on("close", () => peer.destroy());
  const expire = (timeoutMs: number) => {
    const failure = new PeerFailure("unreachable", `no response in ${timeoutMs} ms`);
    return setTimeout(() => peer.destroy(failure), timeoutMs).unref();
  };
  const setupTimer = expire(SETUP_TIMEOUT_MS);
  let connectTimer: ReturnType<typeof expire> | undefined;
  let isConnected = false;
  tcp.once("connectionAttempt", () => {
    connectTimer = expire(CONNECT_TIMEOUT_MS);
  });
  try {
    await once(tcp, "connect");
    isConnected = true;
    clearTimeout(connectTimer);
    if (tls !== null) {
      peer = tls.connect(tcp, host, nodeId ?? null);
      await once(peer, "secureConnect");
    }
    return [peer, { kind: "connected", ...(await handshake(peer, login)) }];
  } catch (error) {
    const { cause, message } = failureOf(error, peer, isConnected, tls);
    return [peer, { kind: "failed", cause, detail: message }];
  } finally {
    clearTimeout(setupTimer);
    clearTimeout(connectTimer);
  }
}

function failureOf(
  error: unknown,
  peer: Socket,
  isConnected: boolean,
  tls: ListenerTls | null,
): PeerFailure {
  if (error instanceof PeerFailure) return error;
  const first = firstError(error as Error);
  const { code = "", message } = first as Error & { code?: string };
  if (!isConnected) return new PeerFailure("unreachable", message);
  if (peer instanceof TLSSocket && peer.authorizationError)
    return new PeerFailure(
      "untrusted-certificate",
      certificateFailure(peer, tls?.content("truststore")),
    );
  const reason = tlsFailure(first);
  if (reason !== null) {
    const isUntrusted = CERTIFICATE_ALERT.test(code);
    return new PeerFailure(isUntrusted ? "untrusted-certificate" : "handshake-failed", reason);
  }
  const certificate =
    peer instanceof TLSSocket ? ", and that it trusts the certificate of this controller" : "";
  const advice = `Check that it uses the same security protocol${certificate}`;
  return new PeerFailure("handshake-failed", `${message}. ${advice}`);
}
