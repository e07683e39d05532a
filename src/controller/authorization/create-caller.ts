/** Creates the `Caller` of a request, one function for each way in which requests arrive. */

import { present } from "../../base/assert.ts";
import { ipText } from "../../base/ip-address.ts";
import { WILDCARD_PRINCIPAL } from "../../protocol/acl-vocabulary.ts";
import { decode } from "../../protocol/codec.ts";
import { defaultPrincipalData } from "../../protocol/messages/connection/default-principal-data.ts";
import { allows, DENIED_BY_DEFAULT, decidingRule } from "../../state/acls/standard-authorizer.ts";
import { administratorOf } from "../quorum/administrator.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import { isBrokerAction, isBrokerPrincipal } from "./broker-principal.ts";
import type { Caller } from "./caller.ts";
import { clientHost } from "./client-host.ts";

/** Kafka's principal of a client that has not authenticated. */
export const ANONYMOUS = "User:ANONYMOUS";

/** The caller of requests between controllers, and of the gateway's own requests: every permission, no quota. */
export const INTERNAL_CALLER: Caller = {
  principal: ANONYMOUS,
  tokenId: null,
  host: "127.0.0.1",
  clientId: "",
  forwardedBy: null,
  isExemptFromQuotas: true,
  mayRequestTokens: true,
  isAuthorizerReady: true,
  authorize: () => true,
};

/** A client that is connected over Kafka's protocol. */
export function connectionCaller(
  quorum: QuorumController,
  {
    principal,
    isSecretReplaced = false,
    host,
    clientId,
    request,
  }: {
    /** Undefined when the connection was opened without an access token. */
    readonly principal?: string | undefined;
    readonly isSecretReplaced?: boolean | undefined;
    readonly host: string;
    readonly clientId: string;
    /** The name of the request in the log. */
    readonly request: string;
  },
): Caller {
  // Connections with an access token come through the gateway. Any other connection is plaintext, and there Kafka does
  // not send secrets.
  const mayRequestTokens = principal !== undefined && !isSecretReplaced;
  const identity = {
    principal: principal ?? ANONYMOUS,
    tokenId: null,
    mayRequestTokens,
    host,
    clientId,
    forwardedBy: null,
  };
  return withAuthorizer(quorum, identity, { request });
}

/** An HTTP client with a valid access token. */
export function tokenCaller(
  quorum: QuorumController,
  {
    principal,
    tokenId,
    host,
    request,
    requestId,
    isSecretReplaced,
  }: {
    readonly principal: string;
    readonly tokenId: string;
    readonly host: string;
    /** The name of the request in the log. */
    readonly request: string;
    readonly requestId: string;
    /** A replaced secret must not obtain credentials that outlive it. */
    readonly isSecretReplaced: boolean;
  },
): Caller {
  const identity = {
    principal,
    tokenId,
    mayRequestTokens: !isSecretReplaced,
    host: clientHost(host),
    clientId: "",
    forwardedBy: null,
  };
  return withAuthorizer(quorum, identity, { request, requestId });
}

/** An HTTP client of a cluster whose HTTP authentication is switched off: every permission, no quota. */
export function anonymousCaller(host: string): Caller {
  return { ...INTERNAL_CALLER, host: clientHost(host) };
}

/**
 * The client whose request a broker has forwarded in an Envelope (KIP-590). `principal` and `address` have been validated.
 */
export function forwardedCaller(
  quorum: QuorumController,
  {
    principal,
    address,
    broker,
    clientId,
    request,
  }: {
    /** As DefaultKafkaPrincipalBuilder serializes it: two bytes of version, then DefaultPrincipalData. */
    readonly principal: Uint8Array;
    readonly address: Uint8Array;
    readonly broker: Caller;
    readonly clientId: string;
    /** The name of the request in the log. */
    readonly request: string;
  },
): Caller {
  const version = ((principal[0] ?? 0) << 8) | (principal[1] ?? 0);
  const { type, name, tokenAuthenticated } = decode(
    defaultPrincipalData,
    version,
    principal.subarray(2),
  );
  const identity = {
    principal: `${type}:${name}`,
    tokenId: null,
    // The broker has checked that its connection is not plaintext.
    mayRequestTokens: !tokenAuthenticated,
    host: present(ipText(address), "The address of an Envelope has been checked"),
    clientId,
    forwardedBy: broker,
  };
  return withAuthorizer(quorum, identity, { request });
}

function withAuthorizer(
  quorum: QuorumController,
  identity: Omit<Caller, "authorize" | "isAuthorizerReady" | "isExemptFromQuotas">,
  { request, requestId }: { readonly request: string; readonly requestId?: string },
): Caller {
  const { config, committedEndOffset, denials } = quorum;
  const isAdministrator =
    identity.tokenId !== null && identity.principal === administratorOf(quorum);
  const isSuperUser = isAdministrator || config.superUsers.has(identity.principal);
  const isBroker = identity.forwardedBy === null && isBrokerPrincipal(identity.principal);
  // Until the high watermark is known, no ACL is: with allow.everyone.if.no.acl.found everything would be allowed.
  const areAclsKnown = quorum.isActive || committedEndOffset > 0;
  const isAuthorizerReady =
    !config.authorizerEnabled ||
    isSuperUser ||
    (areAclsKnown && identity.principal !== WILDCARD_PRINCIPAL);
  return {
    ...identity,
    isExemptFromQuotas: false,
    mayRequestTokens: identity.mayRequestTokens && !isBroker,
    isAuthorizerReady,
    authorize: (action, { quiet = false } = {}) => {
      if (isBroker) {
        if (isBrokerAction(action)) return true;
        if (!quiet)
          denials.add({ request, requestId, subject: identity, action, rule: DENIED_BY_DEFAULT });
        return false;
      }
      if (!config.authorizerEnabled || isAdministrator) return true;
      if (!isAuthorizerReady) return false;
      // A new leader has every committed revocation in its log, but may not know yet that it is committed.
      const view = quorum.isActive ? quorum.view() : quorum.committedView();
      const rule = decidingRule(view, config, identity, action);
      const allowed = allows(rule);
      if (!allowed && !quiet) denials.add({ request, requestId, subject: identity, action, rule });
      return allowed;
    },
  };
}
