// Reads JKS and PKCS12 stores. As in Java, the content of the file decides between the two.

import jks from "jks-js";
import forge from "node-forge";
import { pemOf } from "./der.ts";
import { decryptJksKey } from "./legacy-keys.ts";
import type { StoreEntries, StoreFailure, StoreRequest } from "./store-entries.ts";

const JKS_MAGIC = "feedfeed";
const CONVERT = "Copy its entries to a new JKS file with keytool -importkeystore";
const DER_SEQUENCE = 0x30;
/**
 * The attribute with which keytool marks a trusted certificate. forge drops attributes that have no
 * name.
 */
const TRUSTED = "trustedKeyUsage";
forge.pki.oids["2.16.840.1.113894.746875.1.1"] = TRUSTED;
// forge decodes RSA keys and certificates, and loses the parameters of RSASSA-PSS in doing so. If
// its decoders throw, it hands us the original, as it does for other algorithms.
for (const decoder of ["privateKeyFromAsn1", "certificateFromAsn1"] as const)
  forge.pki[decoder] = () => {
    throw new Error("not decoded");
  };

export function readJavaStore(request: StoreRequest): StoreEntries | StoreFailure {
  const bytes = Buffer.from(request.bytes);
  try {
    if (bytes.toString("hex", 0, 4) === JKS_MAGIC) return readJks(bytes, request);
    if (bytes[0] === DER_SEQUENCE) return readPkcs12(bytes, request);
    return { failure: "format", detail: "it is neither a JKS nor a PKCS12 file" };
  } catch (error) {
    const { message } = error as Error;
    if (message.includes("ShroudedKeyBag") && request.keyPassword !== null)
      return { failure: "format", detail: `its key has a password of its own. ${CONVERT}` };
    if (/password|decrypt/i.test(message)) return { failure: "password" };
    return { failure: "format", detail: `it is damaged or not supported (${message}). ${CONVERT}` };
  }
}

function readJks(
  bytes: Buffer,
  { isKeyStore, password, keyPassword }: StoreRequest,
): StoreEntries | StoreFailure {
  const entries = jks.parseJks(bytes, password ?? "");
  if (!isKeyStore) {
    // Java also trusts the certificate of a key, but not its issuers.
    const trusted = entries.flatMap((entry) =>
      "chain" in entry ? entry.chain.slice(0, 1) : [entry.cert],
    );
    return { key: null, certificates: trusted.map(({ value }) => value) };
  }
  const [entry, ...further] = entries.filter((each) => "chain" in each);
  if (entry === undefined) return { key: null, certificates: [] };
  const key = decryptJksKey(entry.protectedPrivateKey, keyPassword ?? password ?? "");
  if (key === null) return { failure: "key-password" };
  return {
    key: pemOf(key, "PRIVATE KEY"),
    hasMoreKeys: further.length > 0,
    certificates: entry.chain.map(({ value }) => value),
  };
}

function readPkcs12(bytes: Buffer, { isKeyStore, password }: StoreRequest): StoreEntries {
  const { pki } = forge;
  const store = decryptPkcs12(bytes, password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  const certificates = bags.filter(({ type }) => type === pki.oids.certBag);
  const [keyBag, ...further] = bags.filter(({ type }) => type !== pki.oids.certBag);
  if (keyBag === undefined) return { key: null, certificates: certificates.map(derOf) };
  if (!isKeyStore) {
    const trusted = certificates.filter(
      ({ attributes }) => TRUSTED in attributes || "localKeyId" in attributes,
    );
    return { key: null, certificates: trusted.map(derOf) };
  }
  const key = pemOf(derOf(keyBag), "PRIVATE KEY");
  return { key, hasMoreKeys: further.length > 0, certificates: certificates.map(derOf) };
}

function derOf({ asn1 }: forge.pkcs12.Bag): Uint8Array {
  return Buffer.from(forge.asn1.toDer(asn1).getBytes(), "latin1");
}

function decryptPkcs12(bytes: Buffer, password: string | null): forge.pkcs12.Pkcs12Pfx {
  const { asn1, pkcs12 } = forge;
  const store = asn1.fromDer(bytes.toString("latin1"));
  try {
    return pkcs12.pkcs12FromAsn1(store, password ?? "");
  } catch (error) {
    if (password) throw error;
    // Without a password Java skips the checksum, which is the third field, and reads what is not
    // encrypted.
    if (password === null) store.value = store.value.slice(0, 2);
    try {
      // Some tools encode the empty password without its terminating zero, as forge does for an
      // absent one.
      return pkcs12.pkcs12FromAsn1(store);
    } catch {
      throw error;
    }
  }
}
