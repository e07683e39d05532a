/** Reads access tokens, without their secret hashes. */

import { shortText } from "../../../../limits/call-input.ts";
import { isPreviousSecretValid } from "../../../../state/credentials/access-token.ts";
import type { AccessTokenState } from "../../../../state/model/metadata-view.ts";
import type { AccessTokenFacts } from "../../../call-data/access-tokens.ts";
import { PAGE } from "../../../call-data/api.ts";
import { tokenIdOf } from "../../authorization/caller.ts";
import { PositionReader } from "./page-position.ts";
import { takePage } from "./paging.ts";
import { metadataRead } from "./read-entry.ts";
import { describeCluster } from "./read-permissions.ts";

export const accessTokenReads = {
  /** In id order, with expired tokens that are not removed yet. */
  "access-tokens": metadataRead({
    input: { page: PAGE },
    permission: describeCluster,
    *run(view, { page: { after, limit } }, { timeMs }) {
      const afterId = after === null ? undefined : new PositionReader(after).text();
      const { items, next } = yield* takePage<AccessTokenState>(view.accessTokens(afterId), {
        limit,
        positionOf: ({ tokenId }) => [tokenId],
      });
      return { tokens: items.map((token) => tokenFacts(token, timeMs)), next };
    },
  }),
  "access-token": metadataRead({
    input: { tokenId: shortText },
    permission: ({ tokenId }, caller) => (tokenId === tokenIdOf(caller) ? null : describeCluster()),
    run(view, { tokenId }, { timeMs }) {
      const token = view.accessToken(tokenId);
      return { token: token === null ? null : tokenFacts(token, timeMs) };
    },
  }),
};

export function tokenFacts(token: AccessTokenState, nowMs: number): AccessTokenFacts {
  const { tokenId, principal, description, createdTimestampMs, expirationTimestampMs } = token;
  return {
    tokenId,
    principal,
    description,
    createdTimestampMs,
    expirationTimestampMs: expirationTimestampMs === -1 ? null : expirationTimestampMs,
    previousExpirationTimestampMs: isPreviousSecretValid(token, nowMs)
      ? token.previousExpirationTimestampMs
      : null,
  };
}
