// The server's side of one TLS handshake. `tls.Server` would close a connection with an untrusted certificate before its
// subject and address can be read, so the socket is created here.

import type { Socket } from "node:net";
import { type SecureContext, TLSSocket } from "node:tls";
import { failOverlappingWrites, MAX_HANDSHAKE_BYTES, PacedSocket } from "./paced-socket.ts";
import type { PrincipalMapping } from "./principal-mapping.ts";
import { peerCertificate, subjectName } from "./subject-name.ts";
import { tlsFailure } from "./tls-failures.ts";
import type { ClientAuth } from "./tls-properties.ts";

export interface ServerSettings {
  readonly secureContext: SecureContext;
  readonly clientAuth: ClientAuth;
  /** Null on listeners whose principal does not come from the certificate. */
  readonly mapping: PrincipalMapping | null;
}

export type HandshakeOutcome =
  | { readonly socket: TLSSocket; readonly principal: string | null }
  /** The connection is closed. Null if there is nothing to report, as for a check of the port. */
  | { readonly failure: string | null };

/** Where Node keeps the result of the verification. `authorized` is only set by `tls.Server`. */
interface Verified {
  readonly ssl: { verifyError(): Error | null };
}

const CLOSED =
  "it has closed the connection during the handshake, and may not accept the certificate of this controller";
const TOO_LONG = `its handshake has more than ${MAX_HANDSHAKE_BYTES} bytes, with all its certificates`;

/** Calls `done` once, also if `tcp` is destroyed. */
export function serverHandshake(
  tcp: Socket,
  settings: ServerSettings,
  done: (outcome: HandshakeOutcome) => void,
): void {
  const { secureContext, clientAuth } = settings;
  const paced = clientAuth === "none" ? null : new PacedSocket(tcp);
  const socket = new TLSSocket(paced ?? tcp, {
    isServer: true,
    secureContext,
    requestCert: clientAuth !== "none",
    rejectUnauthorized: clientAuth === "required",
  });
  if (paced !== null) failOverlappingWrites(socket);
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
  // After the handshake, a socket without a `tls.Server` reports errors of TLS only with the second event.
  socket.on("error", onError).on("_tlsError", onError);
  socket.once("end", onClosed).once("close", () => finish({ failure: null }));
  paced?.once("excess", () => finish({ failure: TOO_LONG }));
  socket.once("secure", () => {
    paced?.onSecure();
    socket.off("end", onClosed);
    finish(authenticate(socket, settings));
  });
}

/** As in Java, a certificate that a client sends must be valid, also where it is only requested. */
function authenticate(
  socket: TLSSocket,
  { clientAuth, mapping }: ServerSettings,
): HandshakeOutcome {
  try {
    // getPeerX509Certificate() never frees the issuers that the client has sent. getPeerCertificate() converts all fields, and
    // crashes the process at an extended key usage that OpenSSL cannot print.
    const certificate = peerCertificate(socket.getSession());
    if (certificate === undefined) {
      if (clientAuth === "required") return { failure: "it has sent no certificate" };
      return { socket, principal: null };
    }
    const subject = subjectName(certificate);
    const error = (socket as unknown as Verified).ssl.verifyError();
    // The client chooses the subject of an untrusted certificate.
    if (error !== null)
      return { failure: `${tlsFailure(error) ?? error.message} (${subject.slice(0, 200)})` };
    if (mapping === null) return { socket, principal: null };
    const name = mapping(subject);
    if (name !== null) return { socket, principal: `User:${name}` };
    return { failure: `no rule of ssl.principal.mapping.rules matches ${subject}` };
  } catch (error) {
    return { failure: `its certificate cannot be read: ${(error as Error).message}` };
  }
}
