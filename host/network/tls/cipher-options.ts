// Translates `ssl.enabled.protocols` and `ssl.cipher.suites` from Java's names to those of OpenSSL.

import { getCiphers, type SecureContextOptions } from "node:tls";
import { listItems } from "../../../src/state/java/java-text.ts";
import { type Property, propertyError, type TlsProperties } from "./tls-properties.ts";

const VERSIONS = ["TLSv1.2", "TLSv1.3"] as const;
type Version = (typeof VERSIONS)[number];
/** Java accepts these names, but its default security settings disable them. */
const OBSOLETE_VERSIONS = ["SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1"];
const TLS_12_SUITE =
  /^TLS_(?:(ECDHE_ECDSA|ECDHE_RSA|DHE_RSA)|RSA)_WITH_(?:AES_(128|256)_(GCM|CBC)_(SHA\d*)|CHACHA20_POLY1305_SHA256)$/;
/**
 * The groups allowed for key exchange. Before OpenSSL 3.5, the default lets a client choose an
 * 8,192-bit group, which costs the server a hundred times more work.
 */
const GROUPS = /^3\.[0-4]\./.test(process.versions.openssl)
  ? "X25519:P-256:P-384:P-521:X448"
  : "auto";

/**
 * Throws if the properties leave no way to connect. `warn` is told about suites that are left out.
 */
export function cipherOptions(
  properties: TlsProperties,
  warn: (message: string) => void,
): SecureContextOptions {
  const protocols = properties.get("ssl.enabled.protocols");
  const enabled = enabledVersions(protocols);
  const suites = properties.get("ssl.cipher.suites");
  const given = listItems(suites.value);
  if (given.length === 0) return { ...range(enabled), ecdhCurve: GROUPS };
  const known = new Set(getCiphers());
  const isKnown = (suite: string): boolean => known.has(opensslName(suite).toLowerCase());
  const names = given.filter(isKnown).map(opensslName);
  const usable = enabled.filter((version) => names.some((name) => versionOf(name) === version));
  if (usable.length === 0)
    throw propertyError(suites, `none of the suites is available with ${enabled.join(" or ")}`);
  const unknown = given.filter((suite) => !isKnown(suite));
  if (unknown.length > 0) warn(`${suites.name}: ${unknown.join(", ")} cannot be used.`);
  return { ...range(usable), ecdhCurve: GROUPS, ciphers: names.join(":"), dhparam: "auto" };
}

function enabledVersions(property: Property): Version[] {
  const given = listItems(property.value);
  const unknown = given.find((name) => ![...VERSIONS, ...OBSOLETE_VERSIONS].includes(name));
  const enabled = VERSIONS.filter((version) => given.length === 0 || given.includes(version));
  if (unknown === undefined && enabled.length > 0) return enabled;
  throw propertyError(property, `expected TLSv1.2 or TLSv1.3, not ${unknown ?? property.value}`);
}

function range(versions: readonly Version[]): SecureContextOptions {
  return { minVersion: versions[0], maxVersion: versions.at(-1) };
}

/** Translates a Java suite name, or returns "" if it is unsupported. TLS 1.3 names are the same. */
function opensslName(suite: string): string {
  if (/^TLS_(AES_\d+_GCM|CHACHA20)_\w+$/.test(suite)) return suite;
  const match = TLS_12_SUITE.exec(suite);
  if (match === null) return "";
  const [, exchange, bits, mode, hash] = match;
  const cipher = bits === undefined ? "CHACHA20-POLY1305" : `AES${bits}`;
  const parts = [exchange?.replace("_", "-"), cipher, mode === "GCM" && mode, hash];
  return parts.filter(Boolean).join("-");
}

function versionOf(name: string): Version {
  return name.startsWith("TLS_") ? "TLSv1.3" : "TLSv1.2";
}
