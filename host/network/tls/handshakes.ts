// Both sides of a TLS handshake. `tls.Server` would close a connection with an invalid certificate before its subject and address
// can be read, so the server's socket is created here.

import { X509Certificate } from "node:crypto";
import { isIP, type Socket } from "node:net";
import { connect, type SecureContext, TLSSocket } from "node:tls";
import { PeerFailure } from "../../../workers/bindings/dial.ts";
import { children, elementsOf, pemOf } from "./der.ts";
import { guardedTls } from "./guarded-socket.ts";
import type { Owner } from "./origin.ts";
import type { PrincipalMapping } from "./principal-mapping.ts";
import { subjectName } from "./subject-name.ts";
import { tlsFailure } from "./tls-failures.ts";
import type { ClientAuth } from "./tls-properties.ts";
import type { TrustedIssuers } from "./trusted-issuers.ts";
import { handshakeTurns } from "./turns.ts";

/** Made from the stores of a listener. */
export interface Material {
  readonly secureContext: SecureContext;
  readonly issuers: TrustedIssuers;
}

interface ServerSettings extends Material {
  readonly clientAuth: ClientAuth;
  /** Null on listeners whose principal does not come from the certificate. */
  readonly mapping: PrincipalMapping | null;
  readonly owner: Owner;
}

interface ClientSettings extends Material {
  /** As the server is advertised. */
  readonly host: string;
  readonly verifiesHostName: boolean;
  /** Null if the server may have any principal. */
  readonly binding: {
    readonly mapping: PrincipalMapping;
    readonly problemOf: (principal: string) => string | null;
  } | null;
}

export type HandshakeOutcome =
  | { readonly socket: TLSSocket; readonly principal: string | null }
  /** The connection is closed. Null if there is nothing to report, as for a check of the port. */
  | { readonly failure: string | null };

/** Node's handle. `authorized` is only set by `tls.Server`, and the public `getSession` of a client adds a header. */
interface Handled {
  readonly ssl: { verifyError(): Error | null; getSession(): Buffer | undefined };
}

const CLOSED =
  "it has closed the connection during the handshake, and may not accept the certificate of this controller";
const SESSION_PEER_TAG = 0xa3;
/** Of a paused socket, and of each HTTP request on it. A client can fill them with records of one byte. */
const BUFFERED_BYTES = 2048;

type Done = (outcome: HandshakeOutcome) => void;

/** Calls `done` once, also if `tcp` is destroyed. */
export function serverHandshake(tcp: Socket, settings: ServerSettings, done: Done): void {
  const { secureContext, issuers, clientAuth, owner } = settings;
  const options = {
    isServer: true,
    highWaterMark: BUFFERED_BYTES,
    secureContext,
    requestCert: clientAuth !== "none",
    rejectUnauthorized: clientAuth === "required",
  };
  const guard = { peer: "CLIENT", owner, issuers } as const;
  const socket = guardedTls(tcp, guard, (stream) => new TLSSocket(stream as Socket, options));
  let isDone = false;
  const finish = (outcome: HandshakeOutcome): void => {
    if ("failure" in outcome) socket.destroy();
    if (!isDone) done(outcome);
    isDone = true;
  };
  const onClosed = (): void => finish({ failure: tcp.bytesRead > 0 ? CLOSED : null });
  const onError = (error: Error): void => {
    const failure = tlsFailure(error);
    if (failure === null) onClosed();
    else finish({ failure });
  };
  socket.on("error", onError);
  socket.once("end", onClosed).once("close", () => finish({ failure: null }));
  socket.once("secure", () => {
    socket.off("end", onClosed);
    finish(authenticate(socket, settings));
  });
}

/** As in Java, a certificate that a client sends must be valid, also where it is only requested. */
function authenticate(socket: TLSSocket, settings: ServerSettings): HandshakeOutcome {
  const { clientAuth, mapping } = settings;
  try {
    const certificate = peerCertificate(socket);
    if (certificate === undefined) {
      if (clientAuth === "required") return { failure: "it has sent no certificate" };
      return { socket, principal: null };
    }
    const error = (socket as unknown as Handled).ssl.verifyError();
    if (error !== null)
      return { failure: `${tlsFailure(error) ?? error.message} (${subjectName(certificate)})` };
    return { socket, principal: mapping && principalOf(certificate, mapping) };
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

/** Emits "secureConnect" when the server is accepted, or an error. `tcp` may still be connecting. */
export function clientHandshake(tcp: Socket, settings: ClientSettings): TLSSocket {
  const { secureContext, issuers, host } = settings;
  const checkServerIdentity = (): PeerFailure | undefined => {
    try {
      checkServer(peerCertificate(socket), settings);
      return undefined;
    } catch (error) {
      return new PeerFailure("untrusted-certificate", (error as Error).message);
    }
  };
  const options = { secureContext, rejectUnauthorized: true, checkServerIdentity };
  const owner: Owner = { path: ["dialer"], isAuthenticated: true };
  handshakeTurns.admit(owner);
  const socket: TLSSocket = guardedTls(tcp, { peer: "SERVER", owner, issuers }, (stream) =>
    connect({ ...options, ...(isIP(host) === 0 && { servername: host }), socket: stream }),
  );
  // Node calls it for `checkServerIdentity`. See `peerCertificate`.
  return Object.assign(socket, { getPeerCertificate: () => ({}) });
}

/** A server votes and leads with its responses, and the certificate of a broker can contain the host of a voter. */
function checkServer(certificate: Buffer | undefined, settings: ClientSettings): void {
  const { host, verifiesHostName, binding } = settings;
  if (certificate === undefined) throw new Error("it has sent no certificate");
  if (verifiesHostName) {
    const parsed = new X509Certificate(pemOf(certificate));
    const match =
      isIP(host) === 0 ? parsed.checkHost(host.replace(/\.$/, "")) : parsed.checkIP(host);
    const names = parsed.subjectAltName ?? subjectName(certificate);
    if (match === undefined) throw new Error(`its certificate is for ${names}, not for ${host}`);
  }
  const problem = binding?.problemOf(principalOf(certificate, binding.mapping));
  if (problem) throw new Error(problem);
}

function principalOf(certificate: Buffer, mapping: PrincipalMapping): string {
  const subject = subjectName(certificate);
  const name = mapping(subject);
  if (name === null) throw new Error(`no rule of ssl.principal.mapping.rules matches ${subject}`);
  return `User:${name}`;
}

/**
 * Takes the certificate from the session as OpenSSL encodes it (`i2d_SSL_SESSION`). getPeerX509Certificate() never frees the issuers
 * that the peer has sent. getPeerCertificate() crashes the process at an extended key usage that OpenSSL cannot print.
 */
function peerCertificate(socket: TLSSocket): Buffer | undefined {
  const session = (socket as unknown as Handled).ssl.getSession();
  if (session === undefined) throw new Error("its connection has no session");
  return children(elementsOf(session)[0]).find(({ tag }) => tag === SESSION_PEER_TAG)?.content;
}
