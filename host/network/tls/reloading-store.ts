// Reloads a TLS key store or trust store when its file changes, so that certificates can be renewed
// without a restart. `ListenerTls` calls `check` once a second. We compare the file's bytes instead
// of watching it, because Kubernetes updates a secret by swapping a symbolic link to a folder, and
// file system events miss that.

import { type StoreContent, storeContent, validityFailure } from "./store-content.ts";
import type { StoreSource } from "./store-source.ts";

/** What a check has found. */
export type StoreChange =
  { readonly kind: "reloaded" } | { readonly kind: "failed"; readonly reason: string };

type Attempt<T> =
  { readonly kind: "ok"; readonly value: T } | { readonly kind: "failed"; readonly reason: string };

export class ReloadingStore {
  readonly source: StoreSource;
  /** The keys or certificates that new connections use. A failed reload leaves them unchanged. */
  content: StoreContent;
  /** The result of reading the file at the previous check. */
  #file: Attempt<Buffer>;
  /** The result of parsing `#file`. Null until two checks in a row have read the same bytes. */
  #parsed: Attempt<StoreContent> | null;
  /** The failure that was reported last, so that it is not logged again every second. */
  #reported: string | null = null;

  private constructor(source: StoreSource, bytes: Buffer, content: StoreContent) {
    this.source = source;
    this.#file = { kind: "ok", value: bytes };
    this.#parsed = { kind: "ok", value: content };
    this.content = content;
  }

  /**
   * Loads the store. If the file cannot be read or parsed, rejects with a message that names the
   * property. A certificate that has expired or is not valid yet is accepted here, and reported by
   * the first `check`.
   */
  static async open(source: StoreSource): Promise<ReloadingStore> {
    const bytes = await source.bytes();
    return new ReloadingStore(source, bytes, await parse(source, bytes));
  }

  /**
   * Reads the file, and switches to its content if that is new and valid. A changed file is used
   * only once two checks in a row have read the same bytes, because it may still be half written.
   * Returns null if there is nothing new to report. Never rejects.
   */
  async check(): Promise<StoreChange | null> {
    const file = await attempt(this.source.bytes());
    if (!isSameFile(file, this.#file)) {
      this.#file = file;
      this.#parsed = null;
      return null;
    }
    this.#parsed ??= file.kind === "failed" ? file : await attempt(parse(this.source, file.value));
    if (this.#parsed.kind === "failed") return this.#fail(this.#parsed.reason, true);
    const content = this.#parsed.value;
    const isNew = content !== this.content;
    const invalid = validityFailure(content, Date.now());
    if (invalid !== null) return this.#fail(this.source.error(invalid).message, isNew);
    this.#reported = null;
    this.content = content;
    return isNew ? { kind: "reloaded" } : null;
  }

  /** `isNew` is false if the problem is with the content in use, such as an expired certificate. */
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
    throw source.error((error as Error).message);
  }
}

function attempt<T>(work: Promise<T>): Promise<Attempt<T>> {
  return work.then(
    (value) => ({ kind: "ok", value }),
    (error: Error) => ({ kind: "failed", reason: error.message }),
  );
}

/** Whether two reads have returned the same bytes, or have failed for the same reason. */
function isSameFile(a: Attempt<Buffer>, b: Attempt<Buffer>): boolean {
  if (a.kind === "ok") return b.kind === "ok" && a.value.equals(b.value);
  return b.kind === "failed" && a.reason === b.reason;
}
