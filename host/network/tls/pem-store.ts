// Reads PEM stores (KIP-651).

import { createPrivateKey } from "node:crypto";
import type { StoreEntries, StoreFailure, StoreRequest } from "./store-entries.ts";

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g;

/** Accepts any white space in a block: the continuation lines of a properties file lose their line breaks. */
export function readPemStore(request: StoreRequest): StoreEntries | StoreFailure {
  const blocks = [...Buffer.from(request.bytes).toString("latin1").matchAll(BLOCK)].map(
    ([text, label = "", body = ""]) => ({ text, label, body }),
  );
  const certificates = blocks
    .filter(({ label }) => label === "CERTIFICATE")
    .map(({ body }) => Buffer.from(body, "base64"));
  const block = blocks.find(({ label }) => label.endsWith("PRIVATE KEY"));
  if (block === undefined || !request.isKeyStore) return { key: null, certificates };
  const { text, label, body } = block;
  // OpenSSL's traditional encryption has header lines.
  const hasHeaders = body.includes("Proc-Type:");
  const lines = body.replace(/\s/g, "").replace(/.{1,64}/g, "$&\n");
  const pem = hasHeaders ? text : `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
  try {
    const key = createPrivateKey({ key: pem, passphrase: request.keyPassword });
    return { key: key.export({ type: "pkcs8", format: "pem" }).toString(), certificates };
  } catch {
    if (hasHeaders || label.startsWith("ENCRYPTED")) return { failure: "key-password" };
    return { failure: "format", detail: "its private key is malformed" };
  }
}
