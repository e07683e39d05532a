// A store that follows its file. The content is compared, because events of the file system miss
// the swap of a symbolic link to a folder, with which Kubernetes updates a secret.

import { type StoreContent, storeContent, validityFailure } from "./store-content.ts";
import type { StoreSource } from "./store-source.ts";

/** What a check has found. A failure is reported once. */
export type StoreChange =
  | { readonly kind: "reloaded" }
  | { readonly kind: "failed"; readonly reason: string };

export class ReloadingStore {
  readonly source: StoreSource;
  /** What new connections use. */
  content: StoreContent;
  /** The file at the previous check, or the message of the error that reading it has caused. */
  #seen: Buffer | string;
  /** The result of parsing `#seen`; null until two checks in a row have seen it. */
  #parsed: StoreContent | string | null;
  #reported: string | null = null;

  private constructor(source: StoreSource, bytes: Buffer, content: StoreContent) {
    this.source = source;
    this.#seen = bytes;
    this.#parsed = content;
    this.content = content;
  }

  /**
   * Rejects with a message that names the property. A certificate that is not valid now is left to
   * `check`.
   */
  static async open(source: StoreSource): Promise<ReloadingStore> {
    const bytes = await source.bytes();
    return new ReloadingStore(source, bytes, await parse(source, bytes));
  }

  /**
   * Takes over a file that has not changed since the previous check, so not one that is being
   * written. Never rejects.
   */
  async check(): Promise<StoreChange | null> {
    const seen = await this.source.bytes().catch(messageOf);
    const previous = this.#seen;
    if (
      typeof seen === "string" || typeof previous === "string"
        ? seen !== previous
        : !seen.equals(previous)
    ) {
      this.#seen = seen;
      this.#parsed = null;
      return null;
    }
    this.#parsed ??=
      typeof seen === "string" ? seen : await parse(this.source, seen).catch(messageOf);
    const parsed = this.#parsed;
    if (typeof parsed === "string") return this.#fail(parsed, true);
    const isNew = parsed !== this.content;
    const invalid = validityFailure(parsed, Date.now());
    if (invalid !== null) return this.#fail(this.source.error(invalid).message, isNew);
    this.#reported = null;
    this.content = parsed;
    return isNew ? { kind: "reloaded" } : null;
  }

  #fail(message: string, isNew: boolean): StoreChange | null {
    if (message === this.#reported) return null;
    this.#reported = message;
    return {
      kind: "failed",
      reason: isNew ? `${message} The previous content stays in use.` : message,
    };
  }
}

async function parse(source: StoreSource, bytes: Buffer): Promise<StoreContent> {
  const entries = await source.parse(bytes);
  try {
    return storeContent(source.kind, entries, Date.now());
  } catch (error) {
    throw source.error(messageOf(error as Error));
  }
}

function messageOf({ message }: Error): string {
  return message;
}
