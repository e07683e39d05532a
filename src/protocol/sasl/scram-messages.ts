/**
 * The four messages of SCRAM (RFC 5802, section 7), as texts. As in Kafka there is no channel
 * binding, and names and passwords are not normalized. Parsers throw MalformedError, whose message
 * never quotes the input.
 */

import { decodeBase64 } from "../../base/base64.ts";
import { encodeUtf8 } from "../../base/byte-writer.ts";
import { MalformedError } from "../../base/malformed-error.ts";

const NAME = "(?:[^\\0=,]|=2C|=3D)+";
const NONCE = "[\\x21-\\x2b\\x2d-\\x7e]+";
const EXTENSIONS = "(?:,[A-Za-z]+=[^\\0,]+)*";
const CLIENT_FIRST = new RegExp(
  `^([ny],(?:a=(${NAME}))?,)(n=(${NAME}),r=(${NONCE})(${EXTENSIONS}))$`,
);
const SERVER_FIRST = new RegExp(`^r=(${NONCE}),s=([^,]*),i=(\\d+)${EXTENSIONS}$`);
const CLIENT_FINAL = new RegExp(`^(c=([^,]+),r=(${NONCE})${EXTENSIONS}),p=([^,]+)$`);
const SERVER_FINAL = new RegExp(`^v=([^,]+)${EXTENSIONS}$`);

/** The header of a client without channel binding and without an authorization id. */
export const GS2_HEADER = "n,,";
/**
 * The extension by which a client says that its user name is the id of a delegation token (KIP-48).
 */
const TOKEN_AUTH = "tokenauth=true";

interface ClientFirst {
  readonly username: string;
  readonly nonce: string;
  readonly isTokenAuth: boolean;
}

export interface ParsedClientFirst extends ClientFirst {
  /** The user that the client wants to act as. Empty means `username`. */
  readonly authorizationId: string;
  readonly gs2Header: string;
  /** The message without its header. */
  readonly bare: string;
}

interface ServerFirst {
  /** The nonce of the client, followed by that of the server. */
  readonly nonce: string;
  readonly salt: Uint8Array;
  readonly iterations: number;
}

interface ClientFinal {
  /** The header of the client's first message. */
  readonly gs2Header: string;
  readonly nonce: string;
  readonly withoutProof: string;
  readonly proof: Uint8Array;
}

/** The first message without its header. */
export function clientFirstBare({ username, nonce, isTokenAuth }: ClientFirst): string {
  const name = username.replaceAll("=", "=3D").replaceAll(",", "=2C");
  return `n=${name},r=${nonce}${isTokenAuth ? `,${TOKEN_AUTH}` : ""}`;
}

export function parseClientFirst(text: string): ParsedClientFirst {
  const [gs2Header = "", authorizationId = "", bare = "", name = "", nonce = "", extensions = ""] =
    groupsOf(CLIENT_FIRST, text, "client-first-message");
  return {
    gs2Header,
    bare,
    nonce,
    authorizationId: unescapedName(authorizationId),
    username: unescapedName(name),
    isTokenAuth: extensions.toLowerCase().split(",").includes(TOKEN_AUTH),
  };
}

export function serverFirst({ nonce, salt, iterations }: ServerFirst): string {
  return `r=${nonce},s=${salt.toBase64()},i=${iterations}`;
}

export function parseServerFirst(text: string): ServerFirst {
  const [nonce = "", salt = "", iterations] = groupsOf(SERVER_FIRST, text, "server-first-message");
  return { nonce, salt: decodeBase64(salt), iterations: Number(iterations) };
}

export function clientFinalWithoutProof(nonce: string): string {
  return `c=${encodeUtf8(GS2_HEADER).toBase64()},r=${nonce}`;
}

export function clientFinal(withoutProof: string, proof: Uint8Array): string {
  return `${withoutProof},p=${proof.toBase64()}`;
}

export function parseClientFinal(text: string): ClientFinal {
  const groups = groupsOf(CLIENT_FINAL, text, "client-final-message");
  const [withoutProof = "", header = "", nonce = "", proof = ""] = groups;
  const gs2Header = new TextDecoder().decode(decodeBase64(header));
  return { withoutProof, gs2Header, nonce, proof: decodeBase64(proof) };
}

export function serverFinal(signature: Uint8Array): string {
  return `v=${signature.toBase64()}`;
}

/** The signature of the server. */
export function parseServerFinal(text: string): Uint8Array {
  return decodeBase64(groupsOf(SERVER_FINAL, text, "server-final-message")[0] ?? "");
}

function groupsOf(pattern: RegExp, text: string, name: string): (string | undefined)[] {
  const match = pattern.exec(text);
  if (match === null) throw new MalformedError(`invalid SCRAM ${name}`);
  return match.slice(1);
}

function unescapedName(name: string): string {
  return name.replace(/=2C|=3D/g, (code) => (code === "=2C" ? "," : "="));
}
