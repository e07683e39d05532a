/**
 * The client side of PLAIN and SCRAM, without I/O. The caller carries its messages in
 * SaslAuthenticate requests.
 */

import { encodeUtf8 } from "../../base/byte-writer.ts";
import { MalformedError } from "../../base/malformed-error.ts";
import { isSameHash } from "../../base/same-hash.ts";
import { type SaslMechanism, SCRAM_ALGORITHMS, type ScramMechanism } from "./mechanisms.ts";
import { encodePlainMessage } from "./plain-message.ts";
import {
  clientFinal,
  clientFinalWithoutProof,
  clientFirstBare,
  GS2_HEADER,
  parseServerFinal,
  parseServerFirst,
} from "./scram-messages.ts";
import {
  authMessageOf,
  clientProof,
  keysOf,
  MAX_ITERATIONS,
  MIN_ITERATIONS,
  serverSignature,
} from "./scram-proofs.ts";

export interface SaslLogin {
  readonly mechanism: SaslMechanism;
  readonly username: string;
  readonly password: string;
  /** For SCRAM with a delegation token: `username` is its id, and `password` its HMAC in base64. */
  readonly isTokenAuth?: boolean;
}

/** What SCRAM needs from the host. */
export interface ScramCrypto {
  /**
   * Unpredictable, new for each exchange, and printable ASCII without a comma: for example
   * `randomUUID()`.
   */
  readonly nonce: string;
  /** `pbkdf2Sync` of `node:crypto`. */
  pbkdf2(
    password: Uint8Array,
    salt: Uint8Array,
    iterations: number,
    keyBytes: number,
    digest: string,
  ): Uint8Array;
}

/**
 * Yields the `authBytes` of each request; `next` takes those of its response. The client is
 * authenticated when the generator is done. Throws MalformedError if a response is invalid, or if
 * the server fails to prove that it has the credential.
 */
export type SaslExchange = Generator<Uint8Array, void, Uint8Array>;

export function* saslClient(login: SaslLogin, scram: ScramCrypto): SaslExchange {
  if (login.mechanism === "PLAIN") yield encodePlainMessage({ ...login, authorizationId: "" });
  else yield* scramClient(login.mechanism, login, scram);
}

function* scramClient(
  mechanism: ScramMechanism,
  { username, password, isTokenAuth = false }: SaslLogin,
  { nonce: ownNonce, pbkdf2 }: ScramCrypto,
): SaslExchange {
  const { hash, digest } = SCRAM_ALGORITHMS[mechanism];
  const decoder = new TextDecoder();
  const bare = clientFirstBare({ username, nonce: ownNonce, isTokenAuth });
  const challenge = decoder.decode(yield encodeUtf8(GS2_HEADER + bare));
  const { nonce, salt, iterations } = parseServerFirst(challenge);
  if (!nonce.startsWith(ownNonce) || nonce === ownNonce) {
    throw new MalformedError("the SCRAM nonce of the server does not continue that of the client");
  }
  // Too few iterations would make the proof easy to crack. Too many would tie up the client.
  if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
    const allowed = `${MIN_ITERATIONS} to ${MAX_ITERATIONS} are allowed`;
    throw new MalformedError(`the server demands ${iterations} SCRAM iterations: ${allowed}`);
  }
  const salted = pbkdf2(encodeUtf8(password), salt, iterations, hash.outputLen, digest);
  const withoutProof = clientFinalWithoutProof(nonce);
  const authMessage = authMessageOf(bare, challenge, withoutProof);
  const last = yield encodeUtf8(clientFinal(withoutProof, clientProof(hash, salted, authMessage)));
  const expected = serverSignature(hash, keysOf(hash, salted), authMessage);
  if (!isSameHash(expected, parseServerFinal(decoder.decode(last)))) {
    throw new MalformedError("the SCRAM signature of the server is wrong");
  }
}
