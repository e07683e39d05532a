/** The removal of expired tokens, which delegation tokens and access tokens have in common. */

import { isPause } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { TaskStep } from "../model/decision.ts";
import type { PauseAfterName } from "../model/metadata-view.ts";

/** Tokens read in one step, which takes about the work budget of an event. */
const MAX_EXAMINED = 1000;
/** A window of the table, whose tokens may all be deleted, counts as this many. */
const EXAMINED_PER_WINDOW = 500;

export interface ExpiryStep extends TaskStep {
  /** With `again`: the next step continues after this token. */
  readonly afterId?: string;
}

/**
 * Returns the records that remove the expired ones among the first tokens; null when there is
 * nothing to do or to continue.
 */
export function removeExpiredTokens<T extends { readonly tokenId: string }>(
  tokens: Iterable<T | PauseAfterName>,
  isExpired: (token: T) => boolean,
  toRemoveRecord: (tokenId: string) => NewRecord,
): ExpiryStep | null {
  const records: NewRecord[] = [];
  let examined = 0;
  for (const token of tokens) {
    const tokenId = isPause(token) ? token.lastName : token.tokenId;
    if (!isPause(token) && isExpired(token)) records.push(toRemoveRecord(tokenId));
    examined += isPause(token) ? EXAMINED_PER_WINDOW : 1;
    if (examined >= MAX_EXAMINED) return { records, atomic: false, again: true, afterId: tokenId };
  }
  return records.length === 0 ? null : { records, atomic: false, again: false };
}
