/**
 * Where a request of the gateway comes from, and the credentials in it. The controller verifies
 * them.
 */

/** An access token as the client sends it: its id and the SHA-256 of its secret. */
export interface Credentials {
  readonly tokenId: string;
  readonly secretHash: Uint8Array;
}

/**
 * Credentials with which a Kafka connection was opened, after the active controller has verified
 * them.
 */
export interface VerifiedCredentials extends Credentials {
  /** The principal of the access token, for example "User:alice". */
  readonly principal: string;
  /** The metadata offset at which the credentials were verified. */
  readonly offset: number;
}

/** The origin of a request, not authenticated yet. */
export interface RequestIdentity {
  readonly requestId: string;
  /** The address of the client, as text. */
  readonly host: string;
  /** Null when the request has none. */
  readonly credentials: Credentials | null;
  /**
   * Set if another machine relayed the request: who is on that Kafka connection. It could claim any
   * request ID and client address.
   */
  readonly forwardedBy?: { readonly principal: string; readonly host: string } | undefined;
}
