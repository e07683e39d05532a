// Reads PEM stores (KIP-651).

import { createPrivateKey } from "node:crypto";
import { pemOf } from "./der.ts";
import { decryptMd5DesKey } from "./legacy-keys.ts";
import type { StoreEntries, StoreFailure, StoreRequest } from "./store-entries.ts";

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g;
const OBSOLETE_CIPHER =
  "its private key is encrypted with an obsolete cipher. Convert it with openssl pkcs8 -topk8 -provider legacy -provider default";

/** Accepts any white space in a block: the continuation lines of a properties file lose their line breaks. */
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
