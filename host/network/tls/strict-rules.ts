// Explains why OpenSSL refuses a certificate that Java accepts. Node reports only an error code, so
// these functions find the certificate at fault and suggest a remedy. They only produce messages,
// and never decide whether a connection is accepted.

import type { X509Certificate } from "node:crypto";
import { extensionOf, fieldsOf, signatureAlgorithmOf } from "./der.ts";
import { subjectName } from "./subject-name.ts";

type Certificates = readonly X509Certificate[];

/**
 * The certificates that one side of a handshake sends, its own first, and the trust store of the
 * other side.
 */
export interface PresentedChain {
  readonly chain: Certificates;
  readonly trusted: Certificates;
  readonly usage: "serverAuth" | "clientAuth";
}

/** Encoded OIDs of RFC 5280, section 4.2.1. */
const OIDS = {
  authorityKeyIdentifier: "551d23",
  extendedKeyUsage: "551d25",
  anyExtendedKeyUsage: "551d2500",
  serverAuth: "2b06010505070301",
  clientAuth: "2b06010505070302",
};
/** SHA-1 with RSA, ECDSA and DSA (RFC 3279). */
const SHA1_SIGNATURES = ["2a864886f70d010105", "2a8648ce3d0401", "2a8648ce380403"];
const MIN_RSA_BITS = 2048;

/**
 * The certificate, the cause and the remedy for OpenSSL's `code`. Null if the cause is none of
 * these rules.
 */
export function explainRefusal(code: string, presented: PresentedChain): string | null {
  const path = trustedPath(presented);
  switch (code) {
    case "UNSPECIFIED":
      return weakAlgorithm(path);
    case "CERT_HAS_EXPIRED":
      return expiredAnchor(path);
    case "INVALID_PURPOSE":
    case "INVALID_CA":
    case "CERT_REJECTED":
      return missingUsage(path, presented) ?? unmarkedAuthority(path);
    case "CERT_SIGNATURE_FAILURE":
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
      return missingAuthority(path) ?? ambiguousIssuer(path, presented);
    default:
      return null;
  }
}

/**
 * Predicts why we would refuse a remote server's chain if it connected to us as a client. We do not
 * have its private key, so we cannot try a handshake. Returns null if no rule is broken.
 */
export function predictClientRefusal(chain: Certificates, trusted: Certificates): string | null {
  const presented = { chain, trusted, usage: "clientAuth" } as const;
  const path = trustedPath(presented);
  return missingUsage(path, presented) ?? missingAuthority(path);
}

/**
 * Names a certificate with a signature or a key below OpenSSL's security level, with the remedy.
 */
export function weakAlgorithm(path: Certificates): string | null {
  const withSha1 = path.find(
    ({ subject, issuer, raw }) =>
      subject !== issuer && SHA1_SIGNATURES.includes(signatureAlgorithmOf(raw)),
  );
  if (withSha1 !== undefined)
    return `${describe(withSha1)} is signed with SHA-1. Reissue it with SHA-256`;
  const short = path.find(
    ({ publicKey }) => (publicKey.asymmetricKeyDetails?.modulusLength ?? Infinity) < MIN_RSA_BITS,
  );
  if (short === undefined) return null;
  return `${describe(short)} has a key of fewer than ${MIN_RSA_BITS} bits. Reissue it with a longer key`;
}

/** Compares the signature too, because two authorities can have one name. */
function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);
}

/**
 * The chain from the peer's certificate to its last trusted issuer. Empty if none of it is trusted.
 */
function trustedPath({ chain, trusted }: PresentedChain): Certificates {
  const candidates = [...trusted.filter((one) => !hasExpired(one)), ...trusted, ...chain];
  const path: X509Certificate[] = [];
  for (let next = chain[0]; next !== undefined;) {
    const last: X509Certificate = next;
    path.push(last);
    if (isSignedBy(last, last)) break;
    next = candidates.find((one) => !path.includes(one) && isSignedBy(last, one));
  }
  const anchorIndex = path.findLastIndex((one) => trusted.some(({ raw }) => raw.equals(one.raw)));
  return path.slice(0, anchorIndex + 1);
}

function expiredAnchor(path: Certificates): string | null {
  const anchor = path.at(-1);
  if (anchor === undefined || !hasExpired(anchor)) return null;
  const expiry = new Date(anchor.validTo).toISOString();
  return `${describe(anchor)} in the trust store has expired at ${expiry}. Replace it with a renewed one, which can keep its name and key`;
}

function missingUsage(path: Certificates, { usage }: PresentedChain): string | null {
  const limited = path.find((one) => !hasUsage(one, OIDS[usage]));
  if (limited === undefined) return null;
  // Java checks the usage of the peer's own certificate too, unless that is in the trust store.
  const isCheckedByJava = limited === path[0] && path.length > 1;
  if (isCheckedByJava && !hasUsage(limited, OIDS.anyExtendedKeyUsage)) return null;
  return `the extended key usage of ${describe(limited)} lacks ${usage}. Reissue it with serverAuth and clientAuth, or without that extension`;
}

function unmarkedAuthority(path: Certificates): string | null {
  const issuer = path.slice(1).find(({ ca }) => !ca);
  if (issuer === undefined) return null;
  return `${describe(issuer)} signs certificates, but is not marked as an authority. Reissue it with basicConstraints=CA:TRUE and the key usage keyCertSign`;
}

function missingAuthority([own, ...issuers]: Certificates): string | null {
  if (own === undefined || issuers.length > 0 || own.ca || own.subject === own.issuer) return null;
  return `the trust store has ${describe(own)}, but not its authority. Add the authority, and restrict its other certificates with ACLs or ssl.principal.mapping.rules`;
}

function ambiguousIssuer(path: Certificates, { trusted }: PresentedChain): string | null {
  for (const one of path) {
    if (extensionOf(one.raw, OIDS.authorityKeyIdentifier) !== null) continue;
    const namesake = trusted.find(
      (other) => other.subject === one.issuer && !isSignedBy(one, other),
    );
    if (namesake !== undefined)
      return `${describe(one)} has no authority key identifier, and several authorities are named ${subjectName(namesake.raw)}. Reissue it with that extension, or from an authority with a name of its own`;
  }
  return null;
}

/** Avoids Node's `keyUsage`, which is unsafe with very long OIDs (see `clientPrincipal`). */
function hasUsage({ raw }: X509Certificate, oid: string): boolean {
  const usages = extensionOf(raw, OIDS.extendedKeyUsage);
  return usages === null || fieldsOf(usages).some(({ content }) => content.toString("hex") === oid);
}

export function hasExpired({ validTo }: X509Certificate): boolean {
  return Date.parse(validTo) < Date.now();
}

function describe({ raw, serialNumber }: X509Certificate): string {
  return `the certificate ${subjectName(raw)} (serial ${serialNumber})`;
}
