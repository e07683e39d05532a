/** What a SASL mechanism can make of a client's message: a challenge, a success or a failure. */

import type { Steps } from "../../../base/steps.ts";
import type { Credentials } from "../../call-data/request-identity.ts";
import type { ConnectionClient } from "../authorization/callers.ts";

/**
 * Handles the `authBytes` of one SaslAuthenticate request. Not called again after a result other
 * than a challenge.
 */
export type MechanismServer = (bytes: Uint8Array, nowMs: number) => Steps<SaslOutcome>;

export type SaslOutcome =
  { readonly kind: "challenge"; readonly bytes: Uint8Array } | Success | Failure;

export interface Success extends Pick<ConnectionClient, "principal" | "proof" | "tokenId"> {
  readonly kind: "success";
  readonly bytes: Uint8Array;
  /** The user or the token whose secret was checked. */
  readonly account: string;
  /** The time until a delegation token expires. */
  readonly lifetimeMs?: number;
  /** The session ends when this access token becomes invalid. */
  readonly accessToken?: Credentials;
  /**
   * Present if the controller could not know whether this SCRAM credential is still the current
   * one.
   */
  readonly unconfirmed?: UsedCredential | undefined;
}

export interface UsedCredential {
  readonly name: string;
  readonly mechanism: number;
  readonly storedKey: Uint8Array;
}

export interface Failure {
  readonly kind: "failure";
  /** For the log. */
  readonly reason: string;
  /**
   * For the client. Null closes the connection without a response, so that the client tries again.
   */
  readonly message: string | null;
  /** As in `Success`; absent if no secret was checked. */
  readonly account?: string;
  /** For the log. Set only if the user exists, in case the client sent its password as its name. */
  readonly user?: string | undefined;
  /** Added to connection.failed.authentication.delay.ms after repeated failures. */
  readonly delayMs?: number;
}

/** The failure for a message that breaks the protocol. The reason is safe to tell the client. */
export function violation(reason: string): Failure {
  return { kind: "failure", reason, message: `Authentication failed: ${reason}` };
}

/**
 * The failure for credentials that we cannot check yet. We just disconnect, because Kafka's clients
 * retry after that, whereas they give up after a failed login.
 */
export const UNVERIFIABLE: Failure = {
  kind: "failure",
  reason: "this controller lacks the current metadata with which to verify the credentials",
  message: null,
};

export const OTHER_AUTHORIZATION_ID = violation(
  "Client requested an authorization id that is different from username",
);
