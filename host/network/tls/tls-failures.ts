// Explains why the TLS handshake with a peer has failed. The texts contain nothing that differs between two attempts.

import type { TLSSocket } from "node:tls";
import { PeerFailure } from "../../../workers/bindings/dial.ts";

const UNTRUSTED = "its certificate is not signed by an authority in the trust store";
const NO_TLS = "it does not use TLS";
const NO_VERSION = "it supports none of the versions of ssl.enabled.protocols";
const REFUSED = "it does not accept the certificate of this controller";

/** By the codes of Node, without their prefixes. The peer is "it". */
const REASONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "its certificate has expired",
  CERT_NOT_YET_VALID: "its certificate is not valid yet",
  CERT_SIGNATURE_FAILURE: UNTRUSTED,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  INVALID_PURPOSE: "the extended key usage of its certificate does not allow this use",
  PEER_DID_NOT_RETURN_A_CERTIFICATE:
    "it has sent no certificate, or has none from an authority in the trust store",
  HTTP_REQUEST: NO_TLS,
  PACKET_LENGTH_TOO_LONG: NO_TLS,
  WRONG_VERSION_NUMBER: NO_TLS,
  UNSUPPORTED_PROTOCOL: NO_VERSION,
  PROTOCOL_VERSION: NO_VERSION,
  NO_SHARED_CIPHER: "it supports none of the suites of ssl.cipher.suites",
  ERR_TLS_HANDSHAKE_TIMEOUT: "it has not completed the handshake in time",
  HANDSHAKE_FAILURE:
    "it has no cipher suite in common with this controller, or needs a certificate",
  BAD_CERTIFICATE: REFUSED,
  CERTIFICATE_REQUIRED: REFUSED,
  CERTIFICATE_UNKNOWN: REFUSED,
  UNKNOWN_CA: REFUSED,
  UNSUPPORTED_CERTIFICATE: REFUSED,
  CERTIFICATE_EXPIRED: `${REFUSED}, which has expired`,
};

/** The cause of an error of a TLS socket, as a clause about the peer; null if the error is not one of TLS. */
export function tlsFailure(error: Error & { code?: string; reason?: string }): string | null {
  if (error instanceof PeerFailure) return error.message;
  const code = error.code ?? "";
  const known = REASONS[code.replace(/^ERR_SSL_(?:.*_ALERT_)?/, "")];
  if (known !== undefined) return known;
  return /SSL|TLS|CERT/.test(code) ? `TLS has failed (${error.reason ?? error.message})` : null;
}

/** Why OpenSSL has refused the certificate of the peer, as a clause about the peer. */
export function certificateFailure({ authorizationError }: TLSSocket): string {
  const code = String(authorizationError);
  return REASONS[code] ?? `its certificate is invalid (${code})`;
}
