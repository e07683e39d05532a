// The access token of a running bridge.

import type { QuorateError } from "../../client/http/quorate-error.ts";
import { isReplacedSecret, verdictOf } from "../../client/http/verdict.ts";
import { readSecretFile } from "../storage/secrets/secret-sources.ts";

export interface TokenOptions {
  /** The access token sent with each connection; absent when authentication is off. */
  token?: string | undefined;
  /** Read again for each connection, so that the token can be replaced. */
  tokenFile?: string | undefined;
  /** Called when the cluster has refused the token, and no file can supply another. */
  onTokenLost?: (error: QuorateError) => void;
}

/**
 * How long a refused token is not sent. Brokers reconnect many times a second, and the cluster
 * limits the rate of requests with invalid tokens.
 */
const REFUSED_PAUSE_MS = 5000;

/**
 * Supplies the token for each connection, and picks up changes to the token file.
 *
 * If the cluster refuses the token, we stop sending it for a while and then try again, because a
 * restore can make it valid. A secret that was replaced by a rotation is not tried again.
 */
export class BridgeToken {
  readonly #options: TokenOptions;
  #text: string | undefined;
  #refused: { readonly text: string | undefined; readonly untilMs: number } | null = null;

  constructor(options: TokenOptions) {
    this.#options = options;
    this.#text = options.token;
  }

  /**
   * Returns the token for the next connection, or undefined if none is configured. Returns null if
   * the token was refused and must not be sent now.
   */
  current(): string | undefined | null {
    const { tokenFile } = this.#options;
    try {
      const text = tokenFile === undefined ? "" : readSecretFile(tokenFile);
      if (/^[\w-]+$/.test(text)) this.#text = text;
    } catch {
      // The file can be missing or empty while it is being replaced. Keep the previous token.
    }
    const refused = this.#refused;
    const isWithheld =
      refused !== null && refused.text === this.#text && performance.now() < refused.untilMs;
    return isWithheld ? null : this.#text;
  }

  /** To be called for each failed request, with the token that it has sent. */
  onError(text: string | undefined, error: QuorateError): void {
    if (verdictOf(error) !== 401) return;
    const pauseMs = isReplacedSecret(error) ? Number.POSITIVE_INFINITY : REFUSED_PAUSE_MS;
    if (text === this.#text) this.#refused = { text, untilMs: performance.now() + pauseMs };
    if (this.#options.tokenFile === undefined) this.#options.onTokenLost?.(error);
  }
}
