// Explains why the TLS handshake with a peer has failed. The texts contain nothing that differs
// between two attempts.

import type { TLSSocket } from "node:tls";
import { PeerFailure } from "../../../workers/machine/dial.ts";
import { expiryMs, type StoreContent } from "./store-content.ts";
import { hasExpired } from "./strict-rules.ts";
import { subjectName } from "./subject-name.ts";

const UNTRUSTED = "its certificate is not signed by an authority in the trust store";
const MAX_NAMED_SUBJECTS = 3;
const NO_TLS = "it does not use TLS";
const NO_VERSION = "it supports none of the versions of ssl.enabled.protocols";
const REFUSED = "it does not accept the certificate of this controller";

/**
 * Explanations by Node's error code, without its prefix. "It" is the peer. Node does not say which
 * certificate in a chain failed.
 */
const REASONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "its certificate or one of its authorities has expired",
  CERT_NOT_YET_VALID: "its certificate or one of its authorities is not valid yet",
  CERT_SIGNATURE_FAILURE: UNTRUSTED,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  INVALID_PURPOSE:
    "the extended key usage of its certificate or of one of its authorities does not allow this use",
  UNSPECIFIED:
    "its certificate or one of its authorities is invalid, for example because of a signature with SHA-1 or a short key",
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

/**
 * The cause of an error of a TLS socket, as a clause about the peer; null if the error is not one
 * of TLS.
 */
export function tlsFailure(error: Error & { code?: string; reason?: string }): string | null {
  if (error instanceof PeerFailure) return error.message;
  const code = error.code ?? "";
  const known = REASONS[code.replace(/^ERR_SSL_(?:.*_ALERT_)?/, "")];
  if (known !== undefined) return known;
  return /SSL|TLS|CERT/.test(code) ? `TLS has failed (${error.reason ?? error.message})` : null;
}

/**
 * Why OpenSSL has refused the certificate of the peer, as a clause about the peer. Names the
 * entries of `trust` that can be the cause.
 */
export function certificateFailure(
  { authorizationError }: TLSSocket,
  trust: StoreContent | undefined,
): string {
  const code = String(authorizationError);
  const reason = REASONS[code] ?? `its certificate is invalid (${code})`;
  const { certificates = [], ambiguousSubjects = [] } = trust ?? {};
  if (code === "CERT_SIGNATURE_FAILURE" && ambiguousSubjects.length > 0)
    return `${reason}, or needs an authority key identifier because several are named ${listOf(ambiguousSubjects)}`;
  if (code !== "CERT_HAS_EXPIRED") return reason;
  const expired = certificates
    .filter(hasExpired)
    .sort((a, b) => expiryMs(b) - expiryMs(a))
    .map(({ raw }) => subjectName(raw));
  return expired.length === 0
    ? reason
    : `${reason} (expired in the trust store: ${listOf(expired)})`;
}

/**
 * A connection to a name with several addresses fails with one error for each. Returns the first.
 */
export function firstError(error: Error): Error {
  return error instanceof AggregateError ? error.errors[0] : error;
}

function listOf(subjects: readonly string[]): string {
  return subjects.slice(0, MAX_NAMED_SUBJECTS).join("; ");
}
