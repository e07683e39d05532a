/** The sender of a request after authentication, with its permissions. */

import type { AuthorizedAction } from "../../../state/acls/authorizer.ts";

/** How an access token was presented. A bridge opens its Kafka connections over HTTP. */
type TokenTransport = "http" | "sasl";

/** The kinds of callers. */
export type CallerOrigin =
  /**
   * Another controller, on the internal link or with a Raft request that `voter-rights.ts` allows.
   */
  | { readonly kind: "voter" }
  /** The gateway on its own behalf. */
  | { readonly kind: "gateway" }
  /**
   * A client of the Kafka protocol, on its own connection or in the Envelope of a broker (KIP-590).
   */
  | {
      readonly kind: "connection";
      /** Empty when the request has none. */
      readonly clientId: string;
      /** The broker that has sent the Envelope; null for a direct request. */
      readonly forwardedBy: Caller | null;
      /** Null for a client without an access token, and for a forwarded request. */
      readonly tokenTransport: TokenTransport | null;
      /** See `ConnectionClient`. Only for the audit log. */
      readonly tokenId?: string | undefined;
    }
  /** An HTTP client with a valid access token. */
  | { readonly kind: "token"; readonly tokenId: string; readonly requestId: string }
  /** An HTTP client of a cluster whose HTTP authentication is switched off. */
  | { readonly kind: "anonymous-http"; readonly requestId: string };

export interface CallerIdentity {
  /**
   * For example "User:alice". For a request inside an Envelope it is the client's principal, not
   * the broker's.
   */
  readonly principal: string;
  /** The address of the client, as java.net.InetAddress prints it. */
  readonly host: string;
  /**
   * Whether the caller may request delegation tokens and see their HMACs: it has authenticated with
   * a password or a certificate (KIP-48).
   */
  readonly mayRequestTokens: boolean;
}

interface Permissions {
  /**
   * False if this caller's permissions depend on ACLs that the controller does not know yet, like
   * Kafka's AuthorizerNotReadyException. Also false if ACLs apply and the caller claims to be the
   * wildcard principal. It is always true for a super user, and when ACLs do not apply.
   */
  readonly isAuthorizerReady: boolean;
  /** True if this controller leads, but has yet to read whether the log keeps an authorizer. */
  readonly isAuthorizerUnknown?: boolean;
  /** Checks the permission for an action. A denial is logged unless `quiet`. */
  authorize(action: AuthorizedAction, options?: { readonly quiet?: boolean }): boolean;
}

export type Caller = CallerOrigin & CallerIdentity & Permissions;

/** The id of the access token of an HTTP request; null for all other callers. */
export function tokenIdOf(caller: CallerOrigin): string | null {
  return caller.kind === "token" ? caller.tokenId : null;
}

/** How the caller has presented its access token; null if it has none. */
export function tokenTransportOf(caller: CallerOrigin): TokenTransport | null {
  if (caller.kind === "connection") return caller.tokenTransport;
  return caller.kind === "token" ? "http" : null;
}

/** Quotas apply only to Kafka clients, and to HTTP clients with an access token. */
export function isExemptFromQuotas({ kind }: CallerOrigin): boolean {
  return kind !== "connection" && kind !== "token";
}
