/**
 * The server side of SCRAM-SHA-256 and SCRAM-SHA-512 (RFC 5802, KIP-84), also for delegation tokens
 * (KIP-48).
 */

import { encodeUtf8 } from "../../../base/byte-writer.ts";
import { attempt, MalformedError } from "../../../base/malformed-error.ts";
import { SCRAM_ALGORITHMS, type ScramMechanism } from "../../../protocol/sasl/mechanisms.ts";
import {
  type ParsedClientFirst,
  parseClientFinal,
  parseClientFirst,
  serverFinal,
  serverFirst,
} from "../../../protocol/sasl/scram-messages.ts";
import {
  authMessageOf,
  isValidProof,
  serverSignature,
} from "../../../protocol/sasl/scram-proofs.ts";
import {
  type Failure,
  type MechanismServer,
  OTHER_AUTHORIZATION_ID,
  type Success,
  UNVERIFIABLE,
  violation,
} from "./sasl-outcome.ts";
import type { ScramCredential, ScramCredentials } from "./scram-credentials.ts";
import type { SecretRandom } from "./secret-random.ts";

interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  /** The options in this controller's sasl.jaas.config. */
  readonly options: ReadonlyMap<string, string>;
  readonly credentials: ScramCredentials;
  readonly random: SecretRandom;
}

interface Challenge {
  readonly first: ParsedClientFirst;
  readonly credential: ScramCredential;
  readonly nonce: string;
  readonly text: string;
}

/**
 * Anyone can make us look up a name, and the state escapes and caches it, so names must be short.
 */
const MAX_NAME_BYTES = 255;

export function scramServer(server: ScramServerOptions): MechanismServer {
  const { mechanism, options, credentials, random } = server;
  let challenge: Challenge | null = null;
  return function* onMessage(bytes, nowMs) {
    const message = new TextDecoder().decode(bytes);
    if (challenge !== null) return verify(mechanism, challenge, message);
    const first = attempt(() => parseClientFirst(message));
    if (first instanceof MalformedError) return violation(first.message);
    const { username, authorizationId } = first;
    if (authorizationId !== "" && authorizationId !== username) return OTHER_AUTHORIZATION_ID;
    if (encodeUtf8(username).length > MAX_NAME_BYTES) {
      return violation(`the user name has more than ${MAX_NAME_BYTES} bytes`);
    }
    const credential = yield* first.isTokenAuth
      ? credentials.ofToken(mechanism, username, nowMs)
      : credentials.ofUser(mechanism, username, options, nowMs);
    if (credential === null) return UNVERIFIABLE;
    const nonce = first.nonce + random.next().toHex();
    challenge = { first, credential, nonce, text: serverFirst({ ...credential, nonce }) };
    return { kind: "challenge", bytes: encodeUtf8(challenge.text) };
  };
}

function verify(
  mechanism: ScramMechanism,
  { first, credential, nonce, text }: Challenge,
  message: string,
): Success | Failure {
  const last = attempt(() => parseClientFinal(message));
  if (last instanceof MalformedError) return violation(last.message);
  // Older versions of librdkafka repeat their own nonce in front, which Kafka accepts.
  if (!last.nonce.endsWith(nonce) || last.gs2Header !== first.gs2Header) {
    return violation("the SCRAM client-final-message belongs to another exchange");
  }
  const { hash } = SCRAM_ALGORITHMS[mechanism];
  const { login } = credential;
  const { username: account, isTokenAuth } = first;
  const authMessage = authMessageOf(first.bare, text, last.withoutProof);
  if (isValidProof(hash, credential, authMessage, last.proof) && login !== null) {
    const bytes = encodeUtf8(serverFinal(serverSignature(hash, credential, authMessage)));
    return { kind: "success", bytes, account, ...login };
  }
  const unknown = isTokenAuth ? "unknown or expired delegation token" : "unknown user";
  return {
    kind: "failure",
    account,
    user: login === null ? undefined : account,
    reason: login === null ? unknown : "wrong password",
    message: `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`,
  };
}
