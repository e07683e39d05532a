/**
 * The identity that an HTTP broker stores beside its messages. It serves the same purpose as a
 * stock broker's `meta.properties` and `.kafka_cleanshutdown`.
 */

/** Stores a short text. Keep it on the same disk as the messages, so both are lost together. */
export interface IdentityStore {
  /** The text of the last `write`; null if there was none. */
  read(): string | null | Promise<string | null>;
  /** Replaces the text atomically, and returns when that is durable. */
  write(text: string): void | Promise<void>;
}

export interface StoredIdentity {
  readonly clusterId: string;
  readonly brokerId: number;
  /** A new id tells the controller that the replicas of this broker are empty (KIP-858). */
  readonly directoryId: string;
  /**
   * The broker epoch of the last process that has flushed its data. The controller ignores it after
   * a later registration (KIP-966).
   */
  readonly cleanEpoch: number | null;
}

/**
 * Reads the identity, or stores a new one. Throws if the data belongs to another cluster or broker.
 */
export async function loadIdentity(
  store: IdentityStore,
  { clusterId, brokerId }: Pick<StoredIdentity, "clusterId" | "brokerId">,
): Promise<StoredIdentity> {
  const text = await store.read();
  if (text === null) {
    const created = { clusterId, brokerId, directoryId: crypto.randomUUID(), cleanEpoch: null };
    await store.write(JSON.stringify(created));
    return created;
  }
  const stored = JSON.parse(text) as StoredIdentity;
  if (stored.clusterId === clusterId && stored.brokerId === brokerId) return stored;
  throw new Error(
    `Cannot start broker ${brokerId} of cluster ${clusterId}: its data belongs to broker ${stored.brokerId} of cluster ${stored.clusterId}. Correct the id or the URL, or start with empty storage.`,
  );
}
