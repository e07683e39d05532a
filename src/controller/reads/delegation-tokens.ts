/**
 * Delegation tokens in the HTTP API (KIP-48). The API identifies a token by its id, Kafka's requests by its HMAC. The
 * controllers calculate the HMAC from the id and their secret key for callers that may see it; it is never stored.
 */

import * as v from "valibot";
import { shortText } from "../../limits/call-input.ts";
import type { ResponseOf } from "../../protocol/apis.ts";
import { mayDescribeToken } from "../../state/credentials/describe-delegation-tokens.ts";
import type { TokenHmacs } from "../../state/credentials/token-hmacs.ts";
import type { DelegationTokenState, MetadataView } from "../../state/model/metadata-view.ts";
import { PAGE, type WriteApi } from "../api/api.ts";
import type { DelegationTokenFacts, ListedDelegationToken } from "../api/read-result.ts";
import type { Caller } from "../authorization/caller.ts";
import { PositionReader } from "./page-position.ts";
import { takeVisiblePage } from "./paging.ts";
import { metadataRead } from "./read-entry.ts";
import { filtered } from "./read-permissions.ts";

/** Bounds the cost of a page: the list needs no permission, and each principal can create many tokens. */
const MAX_EXAMINED = 1000;
const NO_HMAC = new Uint8Array(0);

interface ReadOptions {
  /** Null when delegation tokens are disabled. */
  readonly tokenHmacs: TokenHmacs | null;
  readonly caller: Caller;
}

export const delegationTokenReads = {
  /** The tokens that the caller may see, in id order, with expired ones that are not removed yet. A null `owner` matches all. */
  "delegation-tokens": metadataRead({
    input: { owner: v.nullable(shortText), page: PAGE },
    permission: filtered,
    revealsSecrets: true,
    *run(view, { owner, page }, { tokenHmacs, caller }) {
      if (tokenHmacs === null) return { disabled: true, tokens: [], shown: null, next: null };
      const afterId = page.after === null ? undefined : new PositionReader(page.after).text();
      const { items, shown, next } = yield* takeVisiblePage(view.delegationTokens(afterId), {
        limit: page.limit,
        maxExamined: MAX_EXAMINED,
        positionOf: ({ tokenId }) => [tokenId],
        matches: (token) => owner === null || token.owner === owner,
        isVisible: (token) => isVisibleTo(caller, token),
      });
      const tokens = items.map((token) => factsOf(token, tokenHmacs));
      return { disabled: false, tokens, shown, next };
    },
  }),
  /** `token` is null when it does not exist or the caller may not see it. */
  "delegation-token": metadataRead({
    input: { tokenId: shortText },
    permission: filtered,
    revealsSecrets: true,
    run(view, { tokenId }, { tokenHmacs, caller }) {
      if (tokenHmacs === null) return { disabled: true, token: null };
      const token = view.delegationToken(tokenId);
      const isShown = token !== null && isVisibleTo(caller, token);
      return { disabled: false, token: isShown ? factsOf(token, tokenHmacs) : null };
    },
  }),
};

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
  {
    body,
    delegationTokenId,
  }: { readonly body: unknown; readonly delegationTokenId?: string | undefined },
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
