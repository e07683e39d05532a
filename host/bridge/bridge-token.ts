// The access token of a running bridge.

import { readSecretFile } from "../storage/secrets/secret-sources.ts";

/**
 * Follows the token file, and withholds a secret that the gateway has refused: retrying a replaced
 * one can revoke its successor.
 */
export class BridgeToken {
  readonly #path: string | undefined;
  #text: string | undefined;
  #refused: string | null = null;

  constructor(text: string | undefined, path: string | undefined) {
    this.#text = text;
    this.#path = path;
  }

  /**
   * The token for the next connection. Undefined without authentication; null while there is only a
   * refused one.
   */
  current(): string | undefined | null {
    try {
      const text = this.#path === undefined ? "" : readSecretFile(this.#path);
      if (/^[\w-]+$/.test(text)) this.#text = text;
    } catch {
      // The file is missing or empty while it is replaced.
    }
    return this.#text === this.#refused ? null : this.#text;
  }

  onRefused(text: string | undefined): void {
    this.#refused = text ?? null;
  }
}
