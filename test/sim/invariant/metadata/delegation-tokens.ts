/**
 * A delegation token is removed soon after it expires, and is never renewed beyond the maximum
 * lifetime that it was issued with (KIP-48).
 */

import {
  type CommittedEntry,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";
import { tokenKey } from "../../world/setting.ts";

interface Token {
  readonly expirationMs: number;
  readonly maxMs: number;
}

export class DelegationTokens implements Invariant {
  readonly name = "delegation-tokens";
  readonly #tokens = new Map<string, Token>();

  onCommitted({ records, baseOffset }: CommittedEntry): void {
    for (const { type, data } of records) {
      if (type === "delegationToken") {
        const token = {
          expirationMs: Number(data.expirationTimestamp),
          maxMs: Number(data.maxTimestamp),
        };
        const known = this.#tokens.get(data.tokenId);
        if (
          token.expirationMs > token.maxMs ||
          (known !== undefined && known.maxMs !== token.maxMs)
        )
          this.#fail(
            `${data.tokenId} may be renewed beyond its maximum lifetime, at offset ${baseOffset}`,
          );
        this.#tokens.set(data.tokenId, token);
      } else if (type === "removeDelegationToken") {
        if (!this.#tokens.delete(data.tokenId))
          this.#fail(`${data.tokenId} is removed at offset ${baseOffset}: it does not exist`);
      }
    }
  }

  onEnd({ leader, settings }: FinalWorld): void {
    if (leader === null || leader.expiresTokensEveryMs === null) return;
    const left = new Set(settings.map(({ key }) => key));
    for (const [tokenId, { expirationMs }] of this.#tokens) {
      if (!left.has(tokenKey(tokenId))) continue;
      // The leader has had enough time to remove it.
      const overdueMs = Math.min(leader.clockMs - expirationMs, leader.undisturbedMs);
      if (overdueMs <= 2 * leader.expiresTokensEveryMs) continue;
      this.#fail(`${tokenId} still exists ${overdueMs} ms after it expired`);
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, `token ${fact}`);
  }
}
