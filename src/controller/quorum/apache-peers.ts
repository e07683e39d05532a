/**
 * Tracks which peers are Apache controllers (docs/internals/mixed-quorums.md). We go by our last
 * connection to a peer or, if we have never connected, by its registration in the log.
 */

import type { Voter } from "../../raft/membership/voter-set.ts";
import type { Replica } from "../../raft/replica.ts";
import { isApacheRegistration } from "../../state/features/metadata-version.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";

/** What the ApiVersions response of a controller reveals. Kafka 3.9 has no pre-votes (KIP-996). */
export type PeerSoftware = "quorate" | "apache" | "apache-without-pre-votes";

interface ApachePeersParts {
  readonly settings: Settings;
  readonly replica: Pick<Replica, "voters">;
  readonly metadata: LocalMetadata;
}

export class ApachePeers {
  readonly #connected = new Map<number, PeerSoftware>();
  #registeredIds: readonly number[] = [];
  /** Identifies the state from which `#registeredIds` were read. */
  #readAt = { changeOffset: Number.NaN, truncations: 0 };
  /** The voters of the last update. */
  #voters: readonly Voter[] = [];
  /** Whether the software of a controller may have changed since the last update. */
  #isSoftwareChanged = true;
  /** The Apache voters. The quorum is mixed while there is one. */
  voterIds: readonly number[] = [];
  /** The Quorate voters, including this controller if it is a voter. */
  quorateVoters: readonly Voter[] = [];
  /** When the quorum was last mixed; -Infinity if it was not since the start of this controller. */
  mixedMs = Number.NEGATIVE_INFINITY;

  get isMixed(): boolean {
    return this.voterIds.length > 0;
  }

  /** Whether the quorum is mixed, or was since the start of this controller. */
  get wasMixed(): boolean {
    return Number.isFinite(this.mixedMs);
  }

  /** The first half of a sentence that explains a refusal. */
  get description(): string {
    return `The quorum has Apache controllers (${this.voterIds.join(", ")})`;
  }

  has(id: number): boolean {
    const software = this.#connected.get(id);
    return software === undefined ? this.isRegistered(id) : software !== "quorate";
  }

  /**
   * Whether `id` is registered as an Apache controller. Use this for non-voters, to which we keep
   * no connection.
   */
  isRegistered(id: number): boolean {
    return this.#registeredIds.includes(id);
  }

  lacksPreVotes(id: number): boolean {
    return this.#connected.get(id) === "apache-without-pre-votes";
  }

  onConnected(id: number, software: PeerSoftware): void {
    if (this.#connected.get(id) !== software) this.#isSoftwareChanged = true;
    this.#connected.set(id, software);
  }

  /** To be called after each event. */
  update({ settings, replica, metadata }: ApachePeersParts, nowMs: number): void {
    const { controllerId: ownId, membership, document } = settings;
    const voters = replica.voters();
    // An imported log still has the old Apache voters' registrations, which must not count.
    const canBeMixed = membership.listeners.length > 0 && !document.restore?.excludesFormerVoters;
    if (canBeMixed) this.#readRegistrations(metadata);
    if (voters !== this.#voters || this.#isSoftwareChanged) {
      const isApache = ({ id }: Voter): boolean => id !== ownId && this.has(id);
      this.#voters = voters;
      this.#isSoftwareChanged = false;
      this.voterIds = voters.filter(isApache).map(({ id }) => id);
      this.quorateVoters = this.isMixed ? voters.filter((voter) => !isApache(voter)) : voters;
    }
    // If our own ID is still registered as Apache's, we have only just replaced an Apache voter.
    if (this.isMixed || this.isRegistered(ownId)) this.mixedMs = nowMs;
  }

  #readRegistrations(metadata: LocalMetadata): void {
    const { log } = metadata;
    const readAt = { changeOffset: log.changeOffset("controllers"), truncations: log.truncations };
    const last = this.#readAt;
    const isRead =
      readAt.changeOffset === last.changeOffset && readAt.truncations === last.truncations;
    if (isRead || log.isRebuilding) return;
    this.#readAt = readAt;
    const registered = metadata.view().controllers().filter(isApacheRegistration);
    this.#registeredIds = registered.map(({ controllerId }) => controllerId);
    this.#isSoftwareChanged = true;
  }
}
