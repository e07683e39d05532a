// What Quorate checks after OpenSSL has verified the chain of a peer: the principal of a client,
// and the identity of a server.

import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { connect, type PeerCertificate, type SecureContext, type TLSSocket } from "node:tls";
import { PeerFailure } from "../../../workers/machine/dial.ts";
import { pemOf } from "./der.ts";
import type { PrincipalMapping } from "./principal-mapping.ts";
import type { StoreContent } from "./store-content.ts";
import { subjectName } from "./subject-name.ts";
import { certificateFailure } from "./tls-failures.ts";
import type { ClientAuth } from "./tls-properties.ts";

export interface ClientSettings {
  /** Completes the handshake with a refused server too, so that its certificates can be read. */
  readonly isTrial?: boolean;
  readonly secureContext: SecureContext;
  /** The server's advertised host. */
  readonly host: string;
  readonly verifiesHostName: boolean;
  /** Null if the server may have any principal. */
  readonly binding: {
    readonly mapping: PrincipalMapping;
    readonly problemOf: (principal: string) => string | null;
  } | null;
}

/** The `authorizationError` of a client that has sent no certificate. */
const NO_CERTIFICATE = "UNABLE_TO_GET_ISSUER_CERT";

/**
 * Returns a TLS client's principal, or null if there is no certificate or no mapping. Throws with
 * the reason if the client must be refused. As in Java, even an optional certificate must be valid.
 */
export function clientPrincipal(
  socket: TLSSocket,
  clientAuth: ClientAuth,
  mapping: PrincipalMapping | null,
  trust: StoreContent | undefined,
): string | null {
  if (clientAuth === "none") return null;
  if (socket.authorized) return mapping && principalOf(socket.getPeerCertificate().raw, mapping);
  if (clientAuth === "requested" && String(socket.authorizationError) === NO_CERTIFICATE)
    return null;
  throw new Error(certificateFailure(socket, trust));
}

/**
 * Begins TLS on a connected socket. The result emits "secureConnect" when the server is accepted,
 * or an error.
 */
export function clientHandshake(tcp: Duplex, settings: ClientSettings): TLSSocket {
  const { secureContext, host } = settings;
  const checkServerIdentity = (_: string, { raw }: PeerCertificate): PeerFailure | undefined => {
    try {
      checkServer(raw, settings);
      return undefined;
    } catch (error) {
      return new PeerFailure("untrusted-certificate", (error as Error).message);
    }
  };
  const socket = connect({
    socket: tcp,
    secureContext,
    rejectUnauthorized: settings.isTrial !== true,
    checkServerIdentity,
    ...(isIP(host) === 0 && { servername: host }),
  });
  // After the handshake, Node reports an invalid record but keeps the connection open.
  return socket.on("error", (error) => socket.destroy(error));
}

/**
 * Throws unless the server has the expected host name and principal. The name alone is not enough:
 * a broker's certificate can list a voter's host, and we trust responses as a voter's or leader's.
 */
function checkServer(certificate: Buffer, settings: ClientSettings): void {
  const { host, verifiesHostName, binding } = settings;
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
