// Creates certificates and stores for tests, with openssl and keytool.

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jdkProgram } from "./kafka/jvm.ts";

export interface CertificateOptions {
  /** In the form of openssl, such as "/O=Example/CN=a". Default: the name as the common name. */
  readonly subject?: string;
  /** Host names and IP addresses. Default: localhost and 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** 0 for a certificate that has expired. Default: 30. */
  readonly days?: number;
  /** Default: "ec", which is much faster to create. */
  readonly keyType?: keyof typeof NEW_KEY;
  /** In the form of openssl, such as "extendedKeyUsage=clientAuth". */
  readonly extensions?: readonly string[];
}

/** The files of a certificate, in PEM. */
export interface Certificate {
  readonly keyPath: string;
  /** The certificate, followed by its issuers without the root. */
  readonly chainPath: string;
  /** The key and the chain in one file, as `ssl.keystore.location` expects them. */
  readonly storePath: string;
}

const NEW_KEY = {
  ec: ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"],
  ed25519: ["-newkey", "ed25519"],
  rsa: ["-newkey", "rsa:2048"],
  "rsa-pss": ["-newkey", "rsa-pss"],
};

/** A certificate authority whose files are in one folder. */
export class Authority {
  /** The certificate of the authority, which is also a trust store in PEM. */
  readonly path: string;
  readonly #folder: string;
  readonly #keyPath: string;
  /** What the chains of its certificates continue with. */
  readonly #chain: string;

  /** Creates a root, or an intermediate authority below `parent`. */
  constructor(folder: string, name = "authority", parent?: Authority) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
    this.path = join(folder, `${name}.crt`);
    this.#keyPath = join(folder, `${name}.key`);
    openssl([
      ...["req", "-x509", ...NEW_KEY.ec, "-nodes", "-subj", `/CN=${name}`, "-days", "365"],
      ...["-keyout", this.#keyPath, "-out", this.path],
      ...(parent === undefined ? [] : parent.#signer),
    ]);
    this.#chain = parent === undefined ? "" : readFileSync(this.path, "utf8") + parent.#chain;
  }

  /**
   * Issues a certificate for servers and clients. It replaces the files of an earlier one with this
   * name.
   */
  issue(name: string, options: CertificateOptions = {}): Certificate {
    const { subject = `/CN=${name}`, hosts = ["localhost", "127.0.0.1"], days = 30 } = options;
    const path = (extension: string): string => join(this.#folder, `${name}.${extension}`);
    const names = hosts.map((host) => `${/^[\d.]+$|:/.test(host) ? "IP" : "DNS"}:${host}`);
    const request = openssl([
      ...["req", "-new", ...NEW_KEY[options.keyType ?? "ec"], "-nodes", "-keyout", path("key")],
      ...["-utf8", "-subj", subject, "-addext", `subjectAltName=${names.join(",")}`],
      ...(options.extensions ?? []).flatMap((extension) => ["-addext", extension]),
    ]);
    const sign = ["x509", "-req", ...this.#signer, "-copy_extensions", "copy", "-days", `${days}`];
    const chain = openssl(sign, request) + this.#chain;
    writeFileSync(path("crt"), chain);
    writeFileSync(path("pem"), readFileSync(path("key"), "utf8") + chain);
    return { keyPath: path("key"), chainPath: path("crt"), storePath: path("pem") };
  }

  /**
   * The properties with which a controller, a broker or a tool trusts this authority and presents
   * `certificate`.
   */
  properties(certificate?: Certificate): Record<string, string> {
    return {
      "ssl.truststore.type": "PEM",
      "ssl.truststore.location": this.path,
      ...(certificate !== undefined && {
        "ssl.keystore.type": "PEM",
        "ssl.keystore.location": certificate.storePath,
      }),
    };
  }

  /** The same as options of Node's `tls.connect` and `https.request`. */
  clientOptions(certificate?: Certificate): { ca: string; key?: string; cert?: string } {
    const ca = readFileSync(this.path, "utf8");
    if (certificate === undefined) return { ca };
    const text = readFileSync(certificate.storePath, "utf8");
    return { ca, key: text, cert: text };
  }

  get #signer(): string[] {
    return ["-CA", this.path, "-CAkey", this.#keyPath];
  }
}

/**
 * Writes a PKCS12 key store beside the certificate, and returns its path. `extra` are further
 * arguments of `openssl pkcs12`.
 */
export function pkcs12Store(
  certificate: Certificate,
  password: string,
  extra: readonly string[] = [],
): string {
  const path = certificate.storePath.replace(/pem$/, "p12");
  const files = ["-in", certificate.storePath, "-out", path];
  openssl(["pkcs12", "-export", ...files, "-passout", `pass:${password}`, ...extra]);
  return path;
}

/** Returns the output. Throws with openssl's message if it fails. */
export function openssl(args: readonly string[], input = ""): string {
  return execFileSync("openssl", args, { input, encoding: "utf8", stdio: "pipe" });
}

/** The same for Java's keytool. Each call starts a JVM. */
export function keytool(args: readonly string[]): string {
  const quickStart = ["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"];
  return execFileSync(jdkProgram("keytool"), [...quickStart, ...args], {
    encoding: "utf8",
    stdio: "pipe",
  });
}
