// Decrypts the private keys that Java reads and Node does not. Each input is an
// EncryptedPrivateKeyInfo (RFC 5208, section 6), and each result a PrivateKeyInfo, both in DER.

import { createDecipheriv, createHash } from "node:crypto";
import { children, fieldsOf } from "./der.ts";

/** The OID 1.2.840.113549.1.5.3. */
const PBE_MD5_DES = "2a864886f70d010503";
const SHA1_BYTES = 20;
const DES_KEY_BYTES = 8;

/**
 * PBES1 with MD5 and DES (RFC 8018, section 6.1), the default of OpenSSL 1.0. Null for another
 * algorithm; throws for a wrong password.
 */
export function decryptMd5DesKey(encrypted: Buffer, password: string): Buffer | null {
  const [algorithm, data] = fieldsOf(encrypted);
  const [oid, parameters] = children(algorithm);
  if (oid?.content.toString("hex") !== PBE_MD5_DES) return null;
  const [salt, iterations] = children(parameters).map(({ content }) => content);
  if (data === undefined || salt === undefined || iterations === undefined) return null;
  let derived: Buffer = Buffer.concat([Buffer.from(password), salt]);
  for (let left = iterations.readUIntBE(0, iterations.length); left > 0; left--)
    derived = createHash("md5").update(derived).digest();
  const key = derived.subarray(0, DES_KEY_BYTES);
  const iv = derived.subarray(DES_KEY_BYTES);
  // OpenSSL 3 has no DES by default, but Triple DES with three equal keys is the same cipher.
  const decipher = createDecipheriv("des-ede3-cbc", Buffer.concat([key, key, key]), iv);
  return Buffer.concat([decipher.update(data.content), decipher.final()]);
}

/**
 * A key in a JKS file: a salt, the key masked with a chain of SHA-1 hashes, and a checksum. Null
 * for a wrong password. jks-js has such a function too, but only for RSA and EC keys.
 */
export function decryptJksKey(encrypted: Buffer, password: string): Buffer | null {
  const data = fieldsOf(encrypted)[1]?.content ?? Buffer.alloc(0);
  const secret = Buffer.from(password, "utf16le").swap16();
  const hash = (bytes: Buffer): Buffer => createHash("sha1").update(secret).update(bytes).digest();
  const key = Buffer.from(data.subarray(SHA1_BYTES, -SHA1_BYTES));
  let mask = data.subarray(0, SHA1_BYTES);
  for (const [index, byte] of key.entries()) {
    if (index % SHA1_BYTES === 0) mask = hash(mask);
    key[index] = byte ^ mask.readUInt8(index % SHA1_BYTES);
  }
  return hash(key).equals(data.subarray(-SHA1_BYTES)) ? key : null;
}
