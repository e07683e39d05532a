// Reads JKS and PKCS12 stores. As in Java, the content of the file decides between the two.

import jks from "jks-js";
import forge from "node-forge";
import type { StoreEntries, StoreFailure, StoreRequest } from "./store-entries.ts";

const JKS_MAGIC = "feedfeed";
const DER_SEQUENCE = 0x30;
/** The attribute with which keytool marks a trusted certificate. forge drops attributes that have no name. */
const TRUSTED = "trustedKeyUsage";
forge.pki.oids["2.16.840.1.113894.746875.1.1"] = TRUSTED;

export function readJavaStore(request: StoreRequest): StoreEntries | StoreFailure {
  const bytes = Buffer.from(request.bytes);
  try {
    if (bytes.toString("hex", 0, 4) === JKS_MAGIC) return readJks(bytes, request);
    if (bytes[0] === DER_SEQUENCE) return readPkcs12(bytes, request);
    return { failure: "format", detail: "it is neither a JKS nor a PKCS12 file" };
  } catch (error) {
    const { message } = error as Error;
    if (message === "Cannot recover key") return { failure: "key-password" };
    if (/password|decrypt/i.test(message)) return { failure: "password" };
    return { failure: "format", detail: `it is damaged or not supported (${message})` };
  }
}

function readJks(bytes: Buffer, { isKeyStore, password, keyPassword }: StoreRequest): StoreEntries {
  const entries = jks.parseJks(bytes, password);
  if (!isKeyStore) {
    // Java also trusts the certificate of a key, but not its issuers.
    const trusted = entries.flatMap((entry) =>
      "chain" in entry ? entry.chain.slice(0, 1) : [entry.cert],
    );
    return { key: null, certificates: trusted.map(({ value }) => value) };
  }
  const entry = entries.find((each) => "chain" in each);
  if (entry === undefined) return { key: null, certificates: [] };
  return {
    key: jks.decrypt(entry.protectedPrivateKey, keyPassword || password),
    certificates: entry.chain.map(({ value }) => value),
  };
}

function readPkcs12(bytes: Buffer, { isKeyStore, password }: StoreRequest): StoreEntries {
  const { asn1, pki } = forge;
  const store = forge.pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString("latin1")), password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  const certificates = bags.filter(({ type }) => type === pki.oids.certBag);
  const keyBag = bags.find(({ type }) => type !== pki.oids.certBag);
  if (keyBag === undefined) return { key: null, certificates: certificates.map(certificateOf) };
  if (!isKeyStore) {
    const trusted = certificates.filter(
      ({ attributes }) => TRUSTED in attributes || "localKeyId" in attributes,
    );
    return { key: null, certificates: trusted.map(certificateOf) };
  }
  // forge decodes RSA keys, and leaves others as they are.
  const key = keyBag.key ? pki.privateKeyToPem(keyBag.key) : pki.privateKeyInfoToPem(keyBag.asn1);
  return { key, certificates: certificates.map(certificateOf) };
}

/** The same holds for certificates. forge keeps the signed part of a decoded one, so its signature stays valid. */
function certificateOf({ cert, asn1 }: forge.pkcs12.Bag): Uint8Array {
  const encoded = forge.asn1.toDer(cert ? forge.pki.certificateToAsn1(cert) : asn1);
  return Buffer.from(encoded.getBytes(), "latin1");
}
