// Finds the certificates in the records that a peer sends during a handshake: in the clear with TLS 1.2 (RFC 5246), and encrypted
// with TLS 1.3 (RFC 8446). It changes no byte, and nothing that it reads is trusted.

import { type CipherGCMTypes, createDecipheriv, createHmac } from "node:crypto";
import type { TLSSocket } from "node:tls";

export const RECORD_HEADER_BYTES = 5;
export const RecordType = { CHANGE_CIPHER_SPEC: 20, HANDSHAKE: 22, ENCRYPTED: 23 } as const;

const MESSAGE_HEADER_BYTES = 4;
const CERTIFICATE = 11;
const COMPRESSED_CERTIFICATE = 25;
/** The encrypted message Finished of TLS 1.2, with the most padding. */
const MAX_FINISHED_BYTES = 512;
const TAG_BYTES = 16;
const NONCE_BYTES = 12;

/** The suites of TLS 1.3. */
const SUITES: Readonly<Record<string, { cipher: string; keyBytes: number; hash: string }>> = {
  TLS_AES_128_GCM_SHA256: { cipher: "aes-128-gcm", keyBytes: 16, hash: "sha256" },
  TLS_AES_256_GCM_SHA384: { cipher: "aes-256-gcm", keyBytes: 32, hash: "sha384" },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: "chacha20-poly1305", keyBytes: 32, hash: "sha256" },
};

export class HandshakeReader {
  readonly #socket: TLSSocket;
  /** With which the peer encrypts its handshake in TLS 1.3. */
  #secret: Buffer | null = null;
  #sequence = 0;
  /** The beginning of the next message. */
  #rest: Buffer = Buffer.alloc(0);
  /** Null until the peer has changed its cipher in TLS 1.2. */
  #finishedBytesLeft: number | null = null;

  /** `socket` must get each record before the next one is read here. */
  constructor(socket: TLSSocket, peer: "CLIENT" | "SERVER") {
    this.#socket = socket;
    socket.on("keylog", (line) => {
      const [label, , secret = ""] = line.toString().trim().split(" ");
      if (label === `${peer}_HANDSHAKE_TRAFFIC_SECRET`) this.#secret = Buffer.from(secret, "hex");
    });
  }

  /** Returns the peer's chain if the record completes it, and otherwise an empty one. Throws if its content cannot be determined. */
  read(record: Buffer): Buffer[] {
    const [type] = record;
    if (this.#finishedBytesLeft !== null) {
      this.#finishedBytesLeft -= record.length;
      if (this.#finishedBytesLeft < 0) throw new Error("its message Finished is too long");
    } else if (type === RecordType.CHANGE_CIPHER_SPEC) {
      // In TLS 1.3 this record has no effect.
      if (this.#socket.getProtocol() === "TLSv1.2") this.#finishedBytesLeft = MAX_FINISHED_BYTES;
    } else if (type === RecordType.HANDSHAKE) {
      return this.#chain(record.subarray(RECORD_HEADER_BYTES), false);
    } else if (type === RecordType.ENCRYPTED) {
      const padded = this.#decrypt(record);
      const end = padded.findLastIndex((byte) => byte !== 0);
      if (padded[end] === RecordType.HANDSHAKE) return this.#chain(padded.subarray(0, end), true);
    }
    return [];
  }

  #chain(bytes: Buffer, isTls13: boolean): Buffer[] {
    let chain: Buffer[] | null = null;
    let rest: Buffer = Buffer.concat([this.#rest, bytes]);
    while (rest.length >= MESSAGE_HEADER_BYTES) {
      const end = MESSAGE_HEADER_BYTES + rest.readUIntBE(1, 3);
      if (rest[0] === COMPRESSED_CERTIFICATE) throw new Error("its certificate is compressed");
      if (end > rest.length) break;
      if (rest[0] === CERTIFICATE) {
        if (chain !== null) throw new Error("it has sent two chains");
        chain = chainOf(rest.subarray(MESSAGE_HEADER_BYTES, end), isTls13);
      }
      rest = rest.subarray(end);
    }
    this.#rest = rest;
    return chain ?? [];
  }

  /** RFC 8446, sections 5.2, 5.3 and 7.3. */
  #decrypt(record: Buffer): Buffer {
    const secret = this.#secret;
    const suite = secret && SUITES[this.#socket.getCipher().standardName];
    if (!secret || !suite) throw new Error("unexpected encrypted record");
    const derive = (label: string, length: number): Buffer => {
      const text = Buffer.from(`tls13 ${label}`);
      const info = Buffer.from([0, length, text.length, ...text, 0, 1]);
      return createHmac(suite.hash, secret).update(info).digest().subarray(0, length);
    };
    const nonce = derive("iv", NONCE_BYTES);
    nonce.writeInt32BE(nonce.readInt32BE(NONCE_BYTES - 4) ^ this.#sequence++, NONCE_BYTES - 4);
    const key = derive("key", suite.keyBytes);
    try {
      const decipher = createDecipheriv(suite.cipher as CipherGCMTypes, key, nonce, {
        authTagLength: TAG_BYTES,
      });
      decipher.setAAD(record.subarray(0, RECORD_HEADER_BYTES));
      decipher.setAuthTag(record.subarray(-TAG_BYTES));
      const content = decipher.update(record.subarray(RECORD_HEADER_BYTES, -TAG_BYTES));
      decipher.final();
      return content;
    } catch {
      throw new Error("a record cannot be decrypted");
    }
  }
}

/** TLS 1.3 adds a context before the list, and extensions after each certificate. */
function chainOf(message: Buffer, isTls13: boolean): Buffer[] {
  let rest = message;
  const field = (lengthBytes: number): Buffer => {
    const end = lengthBytes + (rest.length < lengthBytes ? 0 : rest.readUIntBE(0, lengthBytes));
    if (end > rest.length) throw new Error("its list of certificates is malformed");
    const content = rest.subarray(lengthBytes, end);
    rest = rest.subarray(end);
    return content;
  };
  if (isTls13) field(1);
  rest = field(3);
  const chain: Buffer[] = [];
  while (rest.length > 0) {
    chain.push(field(3));
    if (isTls13) field(2);
  }
  return chain;
}
