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

/** Brokers reconnect many times a second, and the cluster limits the rate of invalid tokens. */
const REFUSED_PAUSE_MS = 5000;

/**
 * Follows the token file, and withholds a secret that the cluster has refused. It is tried again
 * after a pause, because a restore can make it valid, unless a rotation has replaced it.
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
   * The token for the next connection. Undefined without authentication; null while there is only a
   * refused one.
   */
  current(): string | undefined | null {
    const { tokenFile } = this.#options;
    try {
      const text = tokenFile === undefined ? "" : readSecretFile(tokenFile);
      if (/^[\w-]+$/.test(text)) this.#text = text;
    } catch {
      // The file is missing or empty while it is replaced.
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
