// The content of a key store or trust store, whatever its format.

/** Plain data, which can pass between threads. */
export interface StoreEntries {
  /**
   * The first private key in PEM, not encrypted; null if the store has none, or if it was not asked
   * for.
   */
  readonly key: string | null;
  readonly hasMoreKeys?: boolean;
  /** In DER. For a key, its certificate chain in any order. Otherwise the trusted certificates. */
  readonly certificates: readonly Uint8Array[];
}

export interface StoreRequest {
  readonly bytes: Uint8Array;
  readonly isKeyStore: boolean;
  /** Null if none is set. An empty password is a password. */
  readonly password: string | null;
  readonly keyPassword: string | null;
}

/** Why a store cannot be read. */
export type StoreFailure =
  | { readonly failure: "password" | "key-password" }
  | { readonly failure: "format"; readonly detail: string };
