// The key and the certificate with which the processes of `quorate start --processes` authenticate each other. Node cannot
// create certificates, and node-forge only with RSA keys, whose generation would delay each start.

import { generateKeyPairSync, sign, X509Certificate } from "node:crypto";

/** The host name in the certificate. */
export const VOTER_NAME = "voter.quorate.invalid";

// The tags and object identifiers of RFC 5280, in DER.
const [INTEGER, BITS, OCTETS, TEXT, UTC_TIME, TIME, SEQUENCE, SET] = [2, 3, 4, 12, 23, 24, 48, 49];
const [VERSION, EXTENSIONS, DNS_NAME] = [0xa0, 0xa3, 0x82];
const ECDSA_WITH_SHA256 = Buffer.from("06082a8648ce3d040302", "hex");
const COMMON_NAME = Buffer.from("0603550403", "hex");
const SUBJECT_ALT_NAME = Buffer.from("0603551d11", "hex");

/** A new key and its self-signed certificate, in PEM. The certificate is valid at any time, because clocks can be set. */
export function newVoterCertificate(): string {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const algorithm = der(SEQUENCE, ECDSA_WITH_SHA256);
  const name = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(TEXT, VOTER_NAME))));
  const hostNames = der(OCTETS, der(SEQUENCE, der(DNS_NAME, VOTER_NAME)));
  const content = der(
    SEQUENCE,
    der(VERSION, der(INTEGER, Buffer.of(2))),
    der(INTEGER, Buffer.of(1)),
    algorithm,
    name,
    der(SEQUENCE, der(UTC_TIME, "700101000000Z"), der(TIME, "99991231235959Z")),
    name,
    publicKey.export({ type: "spki", format: "der" }),
    der(EXTENSIONS, der(SEQUENCE, der(SEQUENCE, SUBJECT_ALT_NAME, hostNames))),
  );
  const signature = der(BITS, Buffer.of(0), sign("sha256", content, privateKey));
  const certificate = new X509Certificate(der(SEQUENCE, content, algorithm, signature));
  return `${privateKey.export({ type: "pkcs8", format: "pem" })}${certificate}`;
}

/** A value of less than 64 KiB. */
function der(tag: number, ...parts: readonly (Uint8Array | string)[]): Buffer {
  const value = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const { length } = value;
  const long = length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.of(tag, ...(length < 128 ? [length] : long)), value]);
}
