/** The data about access tokens that the gateway and the controller exchange. */

import * as v from "valibot";
import { integer, sha256, shortText, withWhat } from "../../limits/call-input.ts";

/** The access token that a cluster is created with. It can create the others. */
export interface FirstAccessToken {
  readonly tokenId: string;
  /** For example "User:admin". */
  readonly principal: string;
  /** SHA-256 of the secret, in hexadecimal. */
  readonly secretHash: string;
}

/** The limit keeps the sum of a duration and the current time within a safe integer. */
const durationMs = integer(0, 2 ** 50);

export const TOKEN_CHANGE = v.variant("what", [
  /**
   * Idempotent: to create the same token again, with the same secret, succeeds and changes nothing.
   */
  withWhat("create", {
    tokenId: shortText,
    principal: shortText,
    secretHash: sha256,
    description: shortText,
    /** Null for a token that does not expire. */
    lifetimeMs: v.nullable(durationMs),
  }),
  /** Replaces the secret. The previous one stays valid for `overlapMs`. */
  withWhat("rotate", { tokenId: shortText, secretHash: sha256, overlapMs: durationMs }),
  withWhat("revoke", { tokenId: shortText }),
]);
export type TokenChange = v.InferOutput<typeof TOKEN_CHANGE>;

/** An access token without its secret. */
export interface AccessTokenFacts {
  readonly tokenId: string;
  readonly principal: string;
  readonly description: string;
  readonly createdTimestampMs: number;
  /** Null when the token does not expire. */
  readonly expirationTimestampMs: number | null;
  /**
   * When the secret before the last rotation expires; null when it has expired or there is none.
   */
  readonly previousExpirationTimestampMs: number | null;
}
