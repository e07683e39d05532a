/**
 * A call to the leader normally retries a failed attempt. That does not help if Cloudflare has
 * rejected the attempt because of a limit, so the call remembers which limits it has met.
 */

import { accountLimitOf } from "../http/platform-error.ts";

export class PlatformLimits {
  /** A controller is overloaded. Retries would make that worse, so this round is the last. */
  isOverloaded = false;
  /** The Cloudflare account has reached a limit, so trying another controller is pointless. */
  isAccountAtLimit = false;

  onRejection(error: unknown): void {
    this.isOverloaded ||= (error as { overloaded?: boolean } | undefined)?.overloaded === true;
    this.isAccountAtLimit ||= accountLimitOf(error) !== null;
  }
}
