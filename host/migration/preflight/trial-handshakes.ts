// Trial handshakes with a controller's real TLS settings. Unlike a controller, they keep the
// connection open when a certificate is refused, so that we can read it and explain the refusal.

import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { type Duplex, duplexPair } from "node:stream";
import { createServer, type TLSSocket } from "node:tls";
import type { SaslLogin } from "../../../src/protocol/sasl/sasl-client.ts";
import { type DialRequest, PeerFailure } from "../../../workers/machine/dial.ts";
import { handshake } from "../../network/dialer/handshake.ts";
import { clientHandshake } from "../../network/tls/handshakes.ts";
import type { ListenerTls } from "../../network/tls/listener-tls.ts";
import { explainRefusal, type PresentedChain } from "../../network/tls/strict-rules.ts";
import { certificateFailure } from "../../network/tls/tls-failures.ts";

/** Why a controller would refuse the certificates of a peer. */
export interface CertificateRefusal {
  readonly reason: string;
  /** Whether the cause is a rule that Java does not have. */
  readonly isStricterThanJava: boolean;
}

export interface ServerTrial {
  /** Empty without TLS. */
  readonly chain: readonly X509Certificate[];
  readonly refusal: CertificateRefusal | null;
}

/** Kept short, because the quorum is one voter down while an adoption waits for a peer. */
const TIMEOUT_MS = 5000;

/**
 * Connects two listeners in memory, with the server at `host`. Rejects if they cannot complete a
 * handshake.
 */
export async function tryInMemory(
  server: ListenerTls,
  client: ListenerTls,
  host: string,
): Promise<Record<"ofServer" | "ofClient", CertificateRefusal | null>> {
  const [serverEnd, clientEnd] = duplexPair();
  const accepted = Promise.withResolvers<CertificateRefusal | null>();
  createServer({ ...server.serverOptions(), rejectUnauthorized: false })
    .on("tlsClientError", accepted.reject)
    .on("secureConnection", (socket) => {
      socket.on("error", () => undefined);
      accepted.resolve(clientRefusal(socket, server, client));
    })
    .emit("connection", serverEnd);
  const socket = beginTrial(clientEnd, client, { host });
  try {
    const [ofClient, { refusal }] = await Promise.all([
      accepted.promise,
      verdictOf(socket, client),
    ]);
    return { ofClient, ofServer: refusal };
  } finally {
    socket.destroy();
    serverEnd.destroy();
  }
}

/**
 * Connects to a running node. With `session`, it also negotiates and logs in, unless the node is
 * refused. Rejects if a step fails.
 */
export async function tryServer(
  tls: ListenerTls | null,
  address: DialRequest,
  session?: { readonly login: SaslLogin | null },
): Promise<ServerTrial> {
  let socket = connect({ host: address.host, port: address.port }).on("error", () => undefined);
  const timeout = new PeerFailure("unreachable", `no response in ${TIMEOUT_MS} ms`);
  const timer = setTimeout(() => socket.destroy(timeout), TIMEOUT_MS);
  try {
    await once(socket, "connect");
    let trial: ServerTrial = { chain: [], refusal: null };
    if (tls !== null) {
      const secured = beginTrial(socket, tls, address);
      socket = secured;
      trial = await verdictOf(secured, tls);
    }
    if (session !== undefined && trial.refusal === null) await handshake(socket, session.login);
    return trial;
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}

function beginTrial(
  stream: Duplex,
  tls: ListenerTls,
  server: Omit<DialRequest, "port">,
): TLSSocket {
  const settings = tls.clientSettings(server.host, server.nodeId ?? null);
  return clientHandshake(stream, { ...settings, isTrial: true });
}

/**
 * Waits for the handshake's result. We read the certificates inside the event handler, because
 * OpenSSL can close the connection right after a bad signature.
 */
function verdictOf(socket: TLSSocket, tls: ListenerTls): Promise<ServerTrial> {
  const presented = new Promise<X509Certificate[]>((resolve, reject) => {
    socket.once("error", reject).once("secureConnect", () => resolve(chainOf(socket)));
  });
  return presented.then((chain) => {
    if (socket.authorized) return { chain, refusal: null };
    // For a wrong host or principal, `authorizationError` holds our own message instead of a code.
    const code = String(socket.authorizationError);
    const reason = code.includes(" ")
      ? code.replace(/\.$/, "")
      : certificateFailure(socket, tls.content("truststore"));
    return { chain, refusal: refusalOf(socket, tls, { chain, usage: "serverAuth" }, reason) };
  });
}

function chainOf(socket: TLSSocket): X509Certificate[] {
  const chain: X509Certificate[] = [];
  for (let next = socket.getPeerX509Certificate(); next; next = next.issuerCertificate)
    chain.push(next);
  return chain;
}

function clientRefusal(
  socket: TLSSocket,
  server: ListenerTls,
  client: ListenerTls,
): CertificateRefusal | null {
  try {
    server.principalOf(socket);
    return null;
  } catch (error) {
    const chain = client.content("keystore")?.certificates ?? [];
    return refusalOf(socket, server, { chain, usage: "clientAuth" }, (error as Error).message);
  }
}

function refusalOf(
  { authorizationError }: TLSSocket,
  verifier: ListenerTls,
  presented: Omit<PresentedChain, "trusted">,
  generalReason: string,
): CertificateRefusal {
  const trusted = verifier.content("truststore")?.certificates ?? [];
  const explained = explainRefusal(String(authorizationError), { ...presented, trusted });
  return { reason: explained ?? generalReason, isStricterThanJava: explained !== null };
}
