/**
 * Results of metadata reads, kept until the committed offset or the epoch changes: a list that many
 * clients request is created and serialized once.
 */

import { BoundedCache } from "../../../base/bounded-cache.ts";
import type { Steps } from "../../../base/steps.ts";
import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import type { ResultJson } from "../../call-data/result-json.ts";
import type { Caller } from "../authorization/caller.ts";
import type { MetadataRead, ReadResult } from "./read-table.ts";

/** The total size of the cached JSON: enough for about 30,000 topics or 10,000 partitions. */
const MAX_CHARACTERS = 4_000_000;
/** The memory that we estimate per character, for the JSON text plus the result's objects. */
const BYTES_PER_CHARACTER = 3;

interface CachedResult {
  readonly result: ReadResult;
  readonly json: ResultJson;
}

/**
 * What a result depends on, apart from the read itself. `offset` is the last committed offset. The
 * `epoch` matters too, because the leader also applies uncommitted ACLs, and those can be truncated
 * when the epoch changes.
 */
interface ReadState extends OffsetAndEpoch {
  /** The offset that is read. All pages of a complete list use the first page's offset. */
  readonly readOffset: number;
  readonly caller: Pick<Caller, "principal" | "host" | "kind">;
}

export class ResultCache {
  #offset = -1;
  #epoch = -1;
  readonly #results = new BoundedCache<string, CachedResult>(MAX_CHARACTERS, BYTES_PER_CHARACTER);

  /**
   * The cached result, or else the one that `create` returns. The result is shared and must not be
   * changed.
   */
  *get(read: MetadataRead, state: ReadState, create: () => Steps<ReadResult>): Steps<CachedResult> {
    const { offset, epoch, readOffset, caller } = state;
    if (offset !== this.#offset || epoch !== this.#epoch) {
      this.#results.clear();
      this.#offset = offset;
      this.#epoch = epoch;
    }
    // Unambiguous, because the JSON text of the read ends where its object is closed.
    const key = readOffset + JSON.stringify(read) + callerKeyOf(caller);
    const cached = this.#results.get(key);
    if (cached !== undefined) return cached;
    const result = yield* create();
    const json = JSON.stringify(result);
    // The state may have changed between the steps.
    if (offset !== this.#offset || epoch !== this.#epoch) return { result, json };
    // Count the key's size too, because clients control it through page tokens, for example.
    return this.#results.set(key, { result, json }, key.length + json.length);
  }
}

/**
 * Callers without an access token share results: they are the gateway itself, or clients while
 * authentication is off, and have all permissions. The length separates the principal from the
 * host.
 */
function callerKeyOf({ principal, host, kind }: ReadState["caller"]): string {
  return kind !== "token" ? "" : `${principal.length} ${principal} ${host}`;
}
