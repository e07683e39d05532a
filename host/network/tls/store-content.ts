// Checks the entries of a store, and turns them into options of Node's TLS.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { pemOf } from "./der.ts";
import type { StoreEntries } from "./store-entries.ts";
import type { StoreKind } from "./store-source.ts";
import { weakAlgorithm } from "./strict-rules.ts";
import { subjectName } from "./subject-name.ts";

export interface StoreContent {
  readonly options: SecureContextOptions;
  /** The chain of the key, or the trusted certificates. */
  readonly certificates: readonly X509Certificate[];
  /** Sentences about content that Java treats differently. */
  readonly warnings: readonly string[];
  /** The certificate that expires first, normally ignoring a key's root and expired authorities. */
  readonly expiring: X509Certificate;
  /**
   * The certificate whose start date makes the store usable: the latest in a key's chain, or the
   * earliest in a trust store.
   */
  readonly newest: X509Certificate;
  /**
   * The subjects of trusted certificates that are not authorities, and whose issuer is missing from
   * the store. `tls.Server` does not accept these certificates from clients.
   */
  readonly pinnedSubjects?: readonly string[];
  /** The names that authorities with different keys share in a trust store. */
  readonly ambiguousSubjects?: readonly string[];
}

/** The extended key usages serverAuth and clientAuth (RFC 5280, section 4.2.1.12). */
const TLS_USAGES = [
  { oid: "1.3.6.1.5.5.7.3.1", der: Buffer.from("06082b06010505070301", "hex") },
  { oid: "1.3.6.1.5.5.7.3.2", der: Buffer.from("06082b06010505070302", "hex") },
];
const SEQUENCE_TAG = 0x30;

/** Throws if the entries are unusable. The caller adds the store's name to the message. */
export function storeContent(kind: StoreKind, entries: StoreEntries, nowMs: number): StoreContent {
  if (kind === "keystore" && entries.key === null) throw new Error("it contains no private key");
  if (entries.certificates.length === 0) throw new Error("it contains no certificate");
  const certificates = entries.certificates.map(parseCertificate);
  if (entries.key === null) return trustContent(certificates, nowMs);
  const chain = chainOf(entries.key, certificates);
  const options = { key: entries.key, cert: chain.join("") };
  try {
    createSecureContext(options);
  } catch (error) {
    throw new Error(weakAlgorithm(chain) ?? (error as Error).message);
  }
  const warnings = entries.hasMoreKeys
    ? [
        `The key store has several keys, and only the key for ${subjectName((chain[0] as X509Certificate).raw)} is used. Keep one key, with a certificate for both servers and clients.`,
      ]
    : [];
  // Ignore the root's dates. A peer uses its own copy of the root, which may have been renewed.
  const sent = chain.filter((each, index) => index === 0 || each.subject !== each.issuer);
  return {
    options,
    certificates: chain,
    warnings,
    expiring: least(sent, expiryMs),
    newest: least(sent, (one) => -startMs(one)),
  };
}

/** Why the store does not work at this time; null if it does. */
export function validityFailure({ expiring, newest }: StoreContent, nowMs: number): string | null {
  const text = (certificate: X509Certificate, state: string, timeMs: number): string =>
    `the certificate ${subjectName(certificate.raw)} ${state} ${new Date(timeMs).toISOString()}`;
  if (expiryMs(expiring) < nowMs) return text(expiring, "has expired at", expiryMs(expiring));
  return startMs(newest) > nowMs ? text(newest, "is not valid before", startMs(newest)) : null;
}

/** Milliseconds since 1970. */
export function expiryMs({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

function startMs({ validFrom }: X509Certificate): number {
  return Date.parse(validFrom);
}

function parseCertificate(bytes: Uint8Array): X509Certificate {
  try {
    return new X509Certificate(pemOf(bytes));
  } catch {
    throw new Error("it contains a malformed certificate");
  }
}

/**
 * Trust stores often keep long-expired authorities, so we ignore their dates unless all have
 * expired.
 */
function trustContent(certificates: readonly X509Certificate[], nowMs: number): StoreContent {
  const current = certificates.filter((each) => expiryMs(each) >= nowMs);
  const counted = current.length > 0 ? current : certificates;
  // Java trusts every certificate in the store, even if it is not a root.
  const options = { ca: certificates.map(trustAnchor), allowPartialTrustChain: true };
  const pinnedSubjects = certificates
    .filter(({ ca, issuer }) => !ca && !certificates.some(({ subject }) => subject === issuer))
    .map(({ raw }) => subjectName(raw));
  const issuers = current.filter(({ ca, subject, issuer }) => ca || subject === issuer);
  const namesakes = issuers.filter((one) =>
    issuers.some((other) => other.subject === one.subject && !hasSameKey(one, other)),
  );
  const ambiguousSubjects = [...new Set(namesakes.map(({ raw }) => subjectName(raw)))];
  return {
    options,
    certificates,
    warnings: ambiguousSubjects.map(
      (subject) =>
        `The trust store has several authorities named ${subject}. The certificates that they issue need an authority key identifier. Otherwise only one of these authorities works. See "Change the authority" in docs/operating/tls.md.`,
    ),
    ambiguousSubjects,
    pinnedSubjects,
    expiring: least(counted, expiryMs),
    newest: least(counted, startMs),
  };
}

function hasSameKey(a: X509Certificate, b: X509Certificate): boolean {
  const format = { type: "spki", format: "pem" } as const;
  return a.publicKey.export(format) === b.publicKey.export(format);
}

/**
 * Returns a trusted certificate as PEM. `tls.Server` ignores `allowPartialTrustChain`, so we mark
 * an intermediate authority as trusted, as `openssl x509 -addtrust` does. The mark overrides the
 * authority's extended key usage, so it lists only the usages that were already allowed.
 */
function trustAnchor(certificate: X509Certificate): string {
  const { ca, subject, issuer, raw } = certificate;
  if (!ca || subject === issuer) return pemOf(raw);
  const allowed = TLS_USAGES.filter(({ oid }) => certificate.keyUsage?.includes(oid) ?? true);
  const list = Buffer.concat(allowed.map(({ der }) => der));
  const header = Buffer.of(SEQUENCE_TAG, list.length + 2, SEQUENCE_TAG, list.length);
  return pemOf(Buffer.concat([raw, header, list]), "TRUSTED CERTIFICATE");
}

/** The certificate of the key, followed by its issuers. */
function chainOf(key: string, certificates: readonly X509Certificate[]): X509Certificate[] {
  const privateKey = createPrivateKey(key);
  const chain: X509Certificate[] = [];
  let next = certificates.find((each) => each.checkPrivateKey(privateKey));
  if (next === undefined) throw new Error("the private key does not match the certificate");
  while (next !== undefined) {
    const last: X509Certificate = next;
    chain.push(last);
    next = certificates.find(
      (each) =>
        last.checkIssued(each) &&
        last.verify(each.publicKey) &&
        !chain.some(({ raw }) => raw.equals(each.raw)),
    );
  }
  return chain;
}

function least<T>(items: readonly T[], rank: (item: T) => number): T {
  return items.reduce((a, b) => (rank(b) < rank(a) ? b : a));
}
