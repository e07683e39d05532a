/** The removal of expired tokens, which delegation tokens and access tokens have in common. */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { TaskStep } from "../model/decision.ts";

/** Tokens read in one step, which takes about the work budget of an event. */
const MAX_EXAMINED = 1000;

export interface ExpiryStep extends TaskStep {
  /** With `again`: the next step continues after this token. */
  readonly afterId?: string;
}

/** Returns the records that remove the expired ones among the first tokens; null when there is nothing to do or to continue. */
export function removeExpiredTokens<T extends { readonly tokenId: string }>(
  tokens: Iterable<T>,
  isExpired: (token: T) => boolean,
  toRemoveRecord: (tokenId: string) => NewRecord,
): ExpiryStep | null {
  const records: NewRecord[] = [];
  let examined = 0;
  for (const token of tokens) {
    if (isExpired(token)) records.push(toRemoveRecord(token.tokenId));
    examined += 1;
    if (examined === MAX_EXAMINED)
      return { records, atomic: false, again: true, afterId: token.tokenId };
  }
  return records.length === 0 ? null : { records, atomic: false, again: false };
}
