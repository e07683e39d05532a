/**
 * Delegation tokens in the HTTP API (KIP-48). The API identifies a token by its id, Kafka's requests by its HMAC. The
 * controllers calculate the HMAC from the id and their secret key for callers that may see it; it is never stored.
 */

import type { Steps } from "../../base/steps.ts";
import type { ResponseOf } from "../../protocol/apis.ts";
import { mayDescribeToken } from "../../state/credentials/describe-delegation-tokens.ts";
import type { TokenHmacs } from "../../state/credentials/token-hmacs.ts";
import type { DelegationTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import type { ApiRequest, MetadataRead, WriteApi } from "../api/api.ts";
import type {
  DelegationTokenFacts,
  ListedDelegationToken,
  ReadResult,
} from "../api/read-result.ts";
import type { Caller } from "../authorization/caller.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage } from "./paging.ts";

/** Bounds the cost of a page: the list needs no permission, and each principal can create many tokens. */
const MAX_EXAMINED = 1000;
const NO_HMAC = new Uint8Array(0);

interface ReadOptions {
  /** Null when delegation tokens are disabled. */
  readonly tokenHmacs: TokenHmacs | null;
  readonly caller: Caller;
}

/** In id order, with expired tokens that are not removed yet. */
export function* readDelegationTokens(
  view: MetadataView,
  { owner, page }: Extract<MetadataRead, { what: "delegation-tokens" }>,
  { tokenHmacs, caller }: ReadOptions,
): Steps<ReadResult> {
  const what = "delegation-tokens";
  if (tokenHmacs === null) return { what, disabled: true, tokens: [], shown: null, next: null };
  const afterId = page.after === null ? undefined : new PositionReader(page.after).text();
  const { items, shown, next } = yield* takeVisiblePage(view.delegationTokens(afterId), {
    limit: page.limit,
    maxExamined: MAX_EXAMINED,
    positionOf: ({ tokenId }) => [tokenId],
    matches: (token) => owner === null || token.owner === owner,
    isVisible: (token) => isVisibleTo(caller, token),
  });
  const tokens = items.map((token) => factsOf(token, tokenHmacs));
  return { what, disabled: false, tokens, shown, next };
}

export function readDelegationToken(
  view: MetadataView,
  tokenId: string,
  { tokenHmacs, caller }: ReadOptions,
): ReadResult {
  const what = "delegation-token";
  if (tokenHmacs === null) return { what, disabled: true, token: null };
  const token = view.delegationToken(tokenId);
  const isShown = token !== null && isVisibleTo(caller, token);
  return { what, disabled: false, token: isShown ? factsOf(token, tokenHmacs) : null };
}

export function listedToken(token: DelegationTokenState): ListedDelegationToken {
  return {
    ...token,
    maxTimestampMs: Number(token.maxTimestampMs),
    expirationTimestampMs: Number(token.expirationTimestampMs),
  };
}

function factsOf(token: DelegationTokenState, hmacs: TokenHmacs): DelegationTokenFacts {
  return { ...listedToken(token), hmac: hmacs.of(token.tokenId) };
}

/** Does not log a denial: the caller has not requested this token. */
function isVisibleTo(caller: Caller, token: DelegationTokenState): boolean {
  return (
    caller.mayRequestTokens &&
    mayDescribeToken(token, {
      principal: caller.principal,
      authorize: (action) => caller.authorize(action, { quiet: true }),
    })
  );
}

/**
 * The body of a request, with the HMAC of the delegation token that the gateway identifies by its id. If the caller may not
 * see the token, the HMAC is empty, and the request fails as it does with an unknown HMAC. Only the active controller does
 * this.
 */
export function withTokenHmac(
  view: MetadataView,
  { body, delegationTokenId }: Extract<ApiRequest, { kind: "write" }>,
  { tokenHmacs, caller }: ReadOptions,
): unknown {
  if (delegationTokenId === undefined) return body;
  const token = view.delegationToken(delegationTokenId);
  const isVisible = tokenHmacs !== null && token !== null && isVisibleTo(caller, token);
  return { ...(body as object), hmac: isVisible ? tokenHmacs.ofNamed(delegationTokenId) : NO_HMAC };
}

/** A response in the form in which it is stored under its idempotency key: the log contains no HMACs. */
export function withoutHmac(api: WriteApi, response: object): object {
  return api === "createDelegationToken" ? { ...response, hmac: NO_HMAC } : response;
}

/** Restores the HMAC in a stored response. */
export function withHmac(tokenHmacs: TokenHmacs | null, api: WriteApi, response: object): object {
  if (api !== "createDelegationToken" || tokenHmacs === null) return response;
  const { tokenId } = response as ResponseOf<typeof api>;
  return { ...response, hmac: tokenHmacs.of(tokenId) };
}
