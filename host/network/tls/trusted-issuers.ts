// Checks the signatures of a peer's chain before OpenSSL reads it. OpenSSL parses all keys and extensions first, which takes
// seconds for a crafted certificate of a few kilobytes. This check only refuses; OpenSSL still verifies every chain that passes.

import { constants, type KeyObject, verify, X509Certificate } from "node:crypto";
import { rootCertificates } from "node:tls";
import { type CertificateParts, certificateParts, children, type Element, pemOf } from "./der.ts";
import { distinguishedName } from "./subject-name.ts";
import { UNTRUSTED } from "./tls-failures.ts";

/** As in Java. */
const MAX_CERTIFICATES = 10;
/** For the issuers above the trusted authority, such as its root, which the trust store cannot confirm. */
const MAX_UNCONFIRMED_BYTES = 4096;

// Object identifiers are in hexadecimal, as they are encoded.
const RSA = "2a864886f70d010101";
const RSA_PSS = "2a864886f70d01010a";
const EC = "2a8648ce3d0201";
const EDDSA = ["2b6570", "2b6571"];
const DISTRIBUTION_POINTS = "551d1f";
const OCTET_STRING_TAG = 4;
const OID_TAG = 6;
/** The field [0]: the hash of RSA-PSS, the name of a distribution point, and a full name. */
const FIRST_FIELD_TAG = 0xa0;
const SALT_LENGTH_TAG = 0xa2;
const DEFAULT_SALT_BYTES = 20;

/** The algorithms that use each hash: RSA, ECDSA, DSA, and the hash itself, as the parameters of RSA-PSS name it. */
const HASHES = Object.entries({
  sha1: ["2a864886f70d010105", "2a8648ce3d0401", "2a8648ce380403", "2b0e03021a"],
  sha224: ["2a864886f70d01010e", "2a8648ce3d040301", "608648016503040301", "608648016503040204"],
  sha256: ["2a864886f70d01010b", "2a8648ce3d040302", "608648016503040302", "608648016503040201"],
  sha384: ["2a864886f70d01010c", "2a8648ce3d040303", "608648016503040303", "608648016503040202"],
  sha512: ["2a864886f70d01010d", "2a8648ce3d040304", "608648016503040304", "608648016503040203"],
});

export class TrustedIssuers {
  /** Null until a chain needs the public authorities. */
  #bySubject: Map<string, X509Certificate[]> | null;

  /** `certificates` are in PEM. Default: the public authorities of Node. */
  constructor(certificates?: readonly string[]) {
    this.#bySubject = certificates === undefined ? null : bySubject(certificates);
  }

  /** Why a chain is refused, as a clause about the peer; null if it passes. Each certificate is followed by its issuer. */
  failure(chain: readonly Buffer[]): string | null {
    if (chain.length === 0) return null;
    if (chain.length > MAX_CERTIFICATES)
      return `it has sent more than ${MAX_CERTIFICATES} certificates`;
    try {
      const subject = distinguishedName(certificateParts(chain[0] as Buffer).subject);
      const top = chain.findIndex((each) => this.#contains(each) || this.#hasIssued(each));
      // The peer chooses the subject of an untrusted certificate.
      if (top === -1 || !this.#leadsTo(chain, top))
        return `${UNTRUSTED} (${subject.slice(0, 200)})`;
      return unconfirmedFailure(chain.slice(top + 1).filter((each) => !this.#contains(each)));
    } catch (error) {
      return `its certificate cannot be read: ${(error as Error).message}`;
    }
  }

  #named(name: Element): readonly X509Certificate[] {
    this.#bySubject ??= bySubject(rootCertificates);
    return this.#bySubject.get(nameOf(name)) ?? [];
  }

  #contains(certificate: Buffer): boolean {
    return this.#named(certificateParts(certificate).subject).some(({ raw }) =>
      raw.equals(certificate),
    );
  }

  #hasIssued(certificate: Buffer): boolean {
    const parts = certificateParts(certificate);
    return this.#named(parts.issuer).some(({ publicKey }) => isSigned(parts, publicKey));
  }

  /** From the top, so that only confirmed certificates are parsed. */
  #leadsTo(chain: readonly Buffer[], top: number): boolean {
    for (let index = top; index > 0; index--) {
      const issuer = new X509Certificate(pemOf(chain[index] as Buffer));
      const issued = certificateParts(chain[index - 1] as Buffer);
      if (!issuer.ca || !isSigned(issued, issuer.publicKey)) return false;
    }
    return true;
  }
}

/** The certificates of a trust store, by `nameOf` their subject. */
function bySubject(certificates: readonly string[]): Map<string, X509Certificate[]> {
  const named = new Map<string, X509Certificate[]>();
  for (const text of certificates) {
    const certificate = new X509Certificate(text);
    try {
      const name = nameOf(certificateParts(certificate.raw).subject);
      named.set(name, [...(named.get(name) ?? []), certificate]);
    } catch {
      // No chain could name this authority either.
    }
  }
  return named;
}

/** OpenSSL also ignores the case and the string type. */
function nameOf(name: Element): string {
  return distinguishedName(name).toLowerCase();
}

function isSigned(parts: CertificateParts, key: KeyObject): boolean {
  const { oid, parameters } = algorithmOf(parts.signatureAlgorithm);
  const pssField = (wanted: number): Element | undefined => {
    const field = oid === RSA_PSS && children(parameters).find(({ tag }) => tag === wanted);
    return field ? children(field)[0] : undefined;
  };
  const pssHash = pssField(FIRST_FIELD_TAG);
  const hashOid = pssHash ? algorithmOf(pssHash).oid : oid;
  const [hash = null] = HASHES.find(([, oids]) => oids.includes(hashOid)) ?? [];
  if (hash === null && !EDDSA.includes(oid))
    throw new Error("its signature is not one of RSA, DSA or ECDSA with SHA-2, or of EdDSA");
  const padding = oid === RSA_PSS ? constants.RSA_PKCS1_PSS_PADDING : undefined;
  // Node 20 does not detect the length of the salt if the key has parameters of its own.
  const salt = pssField(SALT_LENGTH_TAG)?.content;
  try {
    const saltLength = salt?.readUIntBE(0, salt.length) ?? DEFAULT_SALT_BYTES;
    return verify(hash, parts.signed, { key, padding, saltLength }, parts.signature);
  } catch {
    // The key is of another type, or the parameters are invalid.
    return false;
  }
}

/** OpenSSL parses these certificates, and examines them if the peer's own is in the trust store. */
function unconfirmedFailure(certificates: readonly Buffer[]): string | null {
  const bytes = certificates.reduce((sum, { length }) => sum + length, 0);
  if (bytes <= MAX_UNCONFIRMED_BYTES && certificates.map(certificateParts).every(isCommon))
    return null;
  return `its chain continues above the trusted authority with an uncommon certificate, or with more than ${MAX_UNCONFIRMED_BYTES} bytes`;
}

/** A key with its own curve is slow to parse. For each relative distribution point, OpenSSL copies the name of the issuer. */
function isCommon({ publicKey, extensions }: CertificateParts): boolean {
  const { oid, parameters } = algorithmOf(children(publicKey)[0]);
  const hasFullName = (point: Element): boolean => {
    const [name] = children(point);
    return name?.tag === FIRST_FIELD_TAG && children(name)[0]?.tag === FIRST_FIELD_TAG;
  };
  return (
    (oid === EC ? parameters?.tag === OID_TAG : [RSA, RSA_PSS, ...EDDSA].includes(oid)) &&
    extensions
      .filter((extension) => algorithmOf(extension).oid === DISTRIBUTION_POINTS)
      .map((extension) => children(extension).at(-1))
      .every(
        (value) =>
          value?.tag === OCTET_STRING_TAG && children(children(value)[0]).every(hasFullName),
      )
  );
}

function algorithmOf(identifier: Element | undefined): { oid: string; parameters?: Element } {
  const [oid, parameters] = children(identifier);
  return { oid: oid?.content.toString("hex") ?? "", ...(parameters && { parameters }) };
}
