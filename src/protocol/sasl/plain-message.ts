/** The only message of the SASL mechanism PLAIN (RFC 4616). */

import { encodeUtf8 } from "../../base/byte-writer.ts";
import { MalformedError } from "../../base/malformed-error.ts";

export interface PlainMessage {
  /** The user that the client wants to act as. Empty means `username`. */
  readonly authorizationId: string;
  readonly username: string;
  readonly password: string;
}

export function encodePlainMessage(message: PlainMessage): Uint8Array {
  return encodeUtf8([message.authorizationId, message.username, message.password].join("\0"));
}

/** Throws MalformedError. */
export function decodePlainMessage(bytes: Uint8Array): PlainMessage {
  const parts = new TextDecoder().decode(bytes).split("\0");
  const [authorizationId = "", username = "", password = ""] = parts;
  if (parts.length !== 3) throw new MalformedError("a PLAIN message must have three parts");
  if (username === "" || password === "") {
    throw new MalformedError("the user name or the password is empty");
  }
  return { authorizationId, username, password };
}
