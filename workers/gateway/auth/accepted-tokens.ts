/**
 * Remembers which access tokens a controller has recently accepted, so that their requests can
 * bypass the limits that anonymous clients could exhaust. This grants no access: a controller still
 * verifies the token on every call.
 */

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import type { Credentials } from "../../../src/controller/call-data/request-identity.ts";

export class AcceptedTokens {
  /**
   * The value says whether the token is known to have a broker's permission. The cache is large
   * enough for a thousand brokers with a token each.
   */
  readonly #keys = new BoundedCache<string, boolean>(4000);

  has(credentials: Credentials): boolean {
    return this.#keys.get(keyOf(credentials)) !== undefined;
  }

  isBrokerToken(credentials: Credentials): boolean {
    return this.#keys.get(keyOf(credentials)) === true;
  }

  add(credentials: Credentials, isBrokerToken = this.isBrokerToken(credentials)): void {
    this.#keys.set(keyOf(credentials), isBrokerToken);
  }

  delete(credentials: Credentials): void {
    this.#keys.delete(keyOf(credentials));
  }
}

const byCluster = new WeakMap<object, AcceptedTokens>();

/** The tokens of the cluster with this `ControllerTransport`. */
export function acceptedTokensOf(transport: object): AcceptedTokens {
  const tokens = byCluster.get(transport) ?? new AcceptedTokens();
  byCluster.set(transport, tokens);
  return tokens;
}

function keyOf({ tokenId, secretHash }: Credentials): string {
  return `${tokenId} ${String.fromCharCode(...secretHash)}`;
}
