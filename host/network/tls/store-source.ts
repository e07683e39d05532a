// Finds the key store and the trust store of a listener in its properties, and reads them. Every
// error names a property.

import { createPrivateKey } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { pemOf } from "./der.ts";
import { decryptMd5DesKey } from "./legacy-keys.ts";
import type { StoreEntries, StoreFailure, StoreRequest } from "./store-entries.ts";
import { type Property, propertyError, type TlsProperties } from "./tls-properties.ts";

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g;
const OBSOLETE_CIPHER =
  "its private key is encrypted with an obsolete cipher. Convert it with openssl pkcs8 -topk8 -provider legacy -provider default";

/**
 * Accepts any white space in a block: the continuation lines of a properties file lose their line
 * breaks.
 */
export function readPemStore(request: StoreRequest): StoreEntries | StoreFailure {
  const blocks = [...Buffer.from(request.bytes).toString("latin1").matchAll(BLOCK)].map(
    ([text, label = "", body = ""]) => ({ text, label, body }),
  );
  const certificates = blocks
    .filter(({ label }) => label.endsWith("CERTIFICATE"))
    .map(({ body }) => Buffer.from(body, "base64"));
  const block = blocks.find(({ label }) => label.endsWith("PRIVATE KEY"));
  if (block === undefined || !request.isKeyStore) return { key: null, certificates };
  const { text, label, body } = block;
  // OpenSSL's traditional encryption has header lines.
  const hasHeaders = body.includes("Proc-Type:");
  const isEncrypted = label.startsWith("ENCRYPTED");
  const passphrase = request.keyPassword ?? "";
  const der = Buffer.from(body, "base64");
  try {
    const decrypted = isEncrypted ? decryptMd5DesKey(der, passphrase) : null;
    const pem = decrypted === null ? pemOf(der, label) : pemOf(decrypted, "PRIVATE KEY");
    const key = createPrivateKey({ key: hasHeaders ? text : pem, passphrase });
    return { key: key.export({ type: "pkcs8", format: "pem" }).toString(), certificates };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_OSSL_EVP_UNSUPPORTED")
      return { failure: "format", detail: OBSOLETE_CIPHER };
    if (hasHeaders || isEncrypted) return { failure: "key-password" };
    return { failure: "format", detail: "its private key is malformed" };
  }
}

export type StoreKind = "keystore" | "truststore";

/** The `cause` of the error for a file that is missing or cannot be opened. */
export const UNREADABLE_STORE = "unreadable-store";

/** In the npm package, the thread's script is a separate file beside the other bundles. */
const THREAD = new URL(`./store-thread${extname(import.meta.url)}`, import.meta.url);
const FILE_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  EACCES: "is not readable for this user",
  EISDIR: "is a folder",
};

export class StoreSource {
  readonly kind: StoreKind;
  readonly #type: Property;
  readonly #location: Property;
  readonly #password: Property;
  readonly #keyPassword: Property;
  readonly #properties: TlsProperties;
  /** The properties that contain PEM text instead of a location. */
  readonly #inline: readonly Property[];

  /** Throws if the properties contradict each other. */
  constructor(properties: TlsProperties, kind: StoreKind) {
    this.kind = kind;
    this.#properties = properties;
    this.#type = properties.get(`ssl.${kind}.type`);
    this.#location = properties.get(`ssl.${kind}.location`);
    this.#password = properties.get(`ssl.${kind}.password`);
    this.#keyPassword = properties.get("ssl.key.password");
    const names = kind === "keystore" ? ["key", "certificate.chain"] : ["certificates"];
    this.#inline = names.map((name) => properties.get(`ssl.${kind}.${name}`));
    this.#check();
  }

  get isFile(): boolean {
    return this.#location.value !== "";
  }

  get isSet(): boolean {
    return this.isFile || this.#inline.some(({ value }) => value !== "");
  }

  /** The current content. Follows symbolic links anew. */
  async bytes(): Promise<Buffer> {
    if (!this.isFile) return Buffer.from(this.#inline.map(({ value }) => value).join("\n"));
    const path = this.#location.value;
    return readFile(path).catch(({ code, message }) => {
      const reason = FILE_ERRORS[code] ?? `cannot be read (${message})`;
      throw propertyError(this.#location, `${path} ${reason}`, { cause: UNREADABLE_STORE });
    });
  }

  async parse(bytes: Buffer): Promise<StoreEntries> {
    const request: StoreRequest = {
      bytes,
      isKeyStore: this.kind === "keystore",
      password: this.#valueOf(this.#password),
      keyPassword: this.#valueOf(this.#keyPassword),
    };
    if (!this.#isPem && bytes.includes("-----BEGIN "))
      throw propertyError(this.#type, `${this.#location.value} is a PEM file. Set the type PEM`);
    const result = this.#isPem ? readPemStore(request) : await readInThread(request);
    if (!("failure" in result)) return result;
    if (result.failure === "format") throw this.error(result.detail);
    const isKeyPassword = result.failure === "key-password";
    const property = isKeyPassword ? this.#keyPassword : this.#password;
    const what = `${isKeyPassword ? "the key in " : ""}${this.#location.value || this.#inline[0]?.name}`;
    const reason =
      property.value === "" ? `${what} needs a password` : `wrong password for ${what}`;
    throw propertyError(property, reason);
  }

  /** An error about the content of the store. */
  error(reason: string): Error {
    if (this.isFile)
      return propertyError(this.#location, `cannot use ${this.#location.value}: ${reason}`);
    return propertyError({ name: this.#inline.map(({ name }) => name).join(" and ") }, reason);
  }

  get #isPem(): boolean {
    return this.#type.value.toUpperCase() === "PEM";
  }

  #valueOf({ name, value }: Property): string | null {
    return this.#properties.has(name) ? value : null;
  }

  #check(): void {
    const type = this.#type;
    if (this.isSet && !["JKS", "PKCS12", "PEM"].includes(type.value.toUpperCase()))
      throw propertyError(
        type,
        `expected JKS, PKCS12 or PEM, not ${type.value || "an empty value"}. Convert other stores with keytool -importkeystore`,
      );
    const given = this.#inline.find(({ value }) => value !== "");
    const missing = this.#inline.find(({ value }) => value === "");
    if (given !== undefined) {
      if (!this.#isPem) throw propertyError(given, `needs ${type.name}=PEM`);
      if (missing !== undefined) throw propertyError(given, `needs ${missing.name}`);
      if (this.isFile) throw propertyError(given, `cannot be combined with ${this.#location.name}`);
    }
    // Refuse an empty location, as Kafka does. Otherwise an unset variable in a template would make
    // us trust the public authorities.
    if (this.kind === "truststore" && !this.isSet && this.#valueOf(this.#location) === "")
      throw propertyError(
        this.#location,
        "expected a file. Remove the property to trust the public authorities for outgoing connections",
      );
    const hasPassword = this.#password.value !== "";
    if (hasPassword && !this.isSet)
      throw propertyError(this.#password, `needs ${this.#location.name}`);
    if (hasPassword && this.#isPem)
      throw propertyError(this.#password, "a PEM store has no password, only its key can have one");
    if (
      this.#valueOf(this.#password) === null &&
      !this.#isPem &&
      this.isFile &&
      this.kind === "keystore"
    )
      throw propertyError(this.#location, `needs ${this.#password.name}, or ${type.name}=PEM`);
  }
}

async function readInThread(workerData: StoreRequest): Promise<StoreEntries | StoreFailure> {
  const [result] = await once(new Worker(THREAD, { workerData }), "message");
  return result;
}
