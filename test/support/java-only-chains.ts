/**
 * Certificates that Java accepts from a client, and OpenSSL refuses. Each has the serial number 01.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openssl } from "../harness/certificates.ts";

export interface JavaOnlyChain {
  /** A key store in PEM. */
  readonly storePath: string;
  /** The text of a trust store in PEM. */
  readonly trusted: string;
}

interface Made {
  /** The file with the key and the chain. */
  readonly path: string;
  readonly pem: string;
}

const AUTHORITY = "basicConstraints=CA:TRUE";
const NODE = "subjectAltName=IP:127.0.0.1";
const P256 = ["-algorithm", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"];

export function javaOnlyChains(folder: string) {
  let count = 0;
  const make = (
    name: string,
    issuer: Made | null,
    extensions: string[],
    more: string[] = [],
  ): Made => {
    const path = join(folder, `java-only-${count++}.pem`);
    // Only with RSA does a wrong issuer leave an error in OpenSSL's queue.
    const key = openssl(["genpkey", ...(name === "twin" ? ["-algorithm", "rsa"] : P256)]);
    writeFileSync(path, key);
    writeFileSync(`${path}.cnf`, extensions.join("\n"));
    const signer = issuer === null ? ["-key", path] : ["-CA", issuer.path];
    const pem = openssl(
      ["x509", "-req", ...signer, "-set_serial", "1", "-extfile", `${path}.cnf`, ...more],
      openssl(["req", "-new", "-key", path, "-subj", `/CN=${name}`]),
    );
    writeFileSync(path, key + pem);
    return { path, pem };
  };
  const chain = ({ path }: Made, ...trusted: Made[]): JavaOnlyChain => ({
    storePath: path,
    trusted: trusted.map(({ pem }) => pem).join(""),
  });
  const root = make("root", null, [AUTHORITY]);
  const [former, twin] = [make("twin", null, [AUTHORITY]), make("twin", null, [AUTHORITY])];
  const expired = make("expired", null, [AUTHORITY], ["-days", "0"]);
  const servers = make("servers", root, [AUTHORITY, "extendedKeyUsage=serverAuth"]);
  const below = make("below", servers, [NODE, "extendedKeyUsage=serverAuth,clientAuth"]);
  writeFileSync(below.path, readFileSync(below.path, "utf8") + servers.pem);
  const pinned = make("pinned", make("absent", null, [AUTHORITY]), [NODE]);
  return {
    sameName: chain(make("rotated", twin, [NODE, "authorityKeyIdentifier=none"]), former, twin),
    serverAuthority: chain(below, root),
    anyUsage: chain(make("any", root, [NODE, "extendedKeyUsage=anyExtendedKeyUsage"]), root),
    expiredRoot: chain(make("valid", expired, [NODE]), expired),
    sha1: chain(make("old", root, [NODE], ["-sha1"]), root),
    pinned: chain(pinned, pinned),
  };
}
