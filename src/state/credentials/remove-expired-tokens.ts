/** Removes expired tokens in steps. Delegation tokens and access tokens share this code. */

import { isPause } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { TaskStep } from "../model/decision.ts";
import type { PauseAfterName } from "../model/metadata-view.ts";

/** How many tokens one step reads. That uses up roughly one event's work budget. */
const MAX_EXAMINED = 1000;
/** Scanning a window of the table counts as this many tokens, even if they are all deleted. */
const EXAMINED_PER_WINDOW = 500;

export interface ExpiryStep extends TaskStep {
  /** If `again` is true, the next step continues after this token. */
  readonly afterId?: string;
}

/**
 * Examines the next tokens, and returns the records that remove the expired ones. Returns null if
 * it reaches the end without finding any.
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
