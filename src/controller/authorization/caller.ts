/** The sender of a request after authentication, with its permissions. */

import type { AuthorizedAction } from "../../state/acls/authorizer.ts";

export interface Caller {
  /** For example "User:alice". For a request inside an Envelope it is the client's principal, not the broker's. */
  readonly principal: string;
  /** The id of the access token of an HTTP request; null for Kafka requests and for requests without authentication. */
  readonly tokenId: string | null;
  /** The address of the client, as java.net.InetAddress prints it. */
  readonly host: string;
  /** The client id of a Kafka request, empty when it has none. */
  readonly clientId: string;
  /** The broker that has forwarded the request in an Envelope (KIP-590); null for a direct request. */
  readonly forwardedBy: Caller | null;
  /** True for controllers, the gateway, and HTTP clients while authentication is switched off. */
  readonly isExemptFromQuotas: boolean;
  /**
   * Whether the caller may request delegation tokens and see their HMACs: it has authenticated over a connection that is not
   * plaintext, and not with a delegation token (KIP-48).
   */
  readonly mayRequestTokens: boolean;
  /**
   * False while no permission can be checked, because this controller does not know the ACLs yet (Kafka's
   * AuthorizerNotReadyException), and always for the wildcard principal.
   */
  readonly isAuthorizerReady: boolean;
  /** Checks the permission for an action. A denial is logged unless `quiet`. */
  authorize(action: AuthorizedAction, options?: { readonly quiet?: boolean }): boolean;
}
