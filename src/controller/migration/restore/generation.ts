/**
 * Separates the controllers that a recovery or a restore has created from the former ones. Both
 * have the same cluster id, and can have the same node ids and addresses. Former voters that
 * learned the new epoch would elect a leader in the next one.
 */

import type { ControllerIdentity } from "../../../protocol/controller-call.ts";
import type { EpochEnd } from "../../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import type { RestoreOrigin } from "../../call-data/restore.ts";

/** The first epoch of a quorum that excludes its former voters; 0 for any other. */
export function generationOf(origin: RestoreOrigin | undefined): number {
  return origin?.excludesFormerVoters === true ? origin.epoch : 0;
}

/**
 * Whether a log shows that its generation has elected a leader. The first epoch of a generation has
 * none.
 */
export function hasHadLeader(generation: number, logEnd: EpochEnd | undefined): boolean {
  return logEnd !== undefined && logEnd.epoch > generation;
}

interface OwnState {
  readonly clusterId: string | null;
  readonly isEmpty: boolean;
  readonly logEnd?: EpochEnd | undefined;
}

/**
 * What a controller tells a peer that connects. An empty one that has not learned a generation
 * names none.
 */
export function identityOf(
  nodeId: number,
  { clusterId, isEmpty, logEnd }: OwnState,
  origin: RestoreOrigin | undefined,
): Omit<ControllerIdentity, "refusal"> {
  const generation = generationOf(origin);
  if (generation > 0)
    return {
      nodeId,
      clusterId,
      generation,
      origin,
      hasHadLeader: hasHadLeader(generation, logEnd),
    };
  return { nodeId, clusterId, generation: isEmpty ? null : 0 };
}

/**
 * The origin of this controller's quorum. A controller that was formatted later learns it from its
 * first peer.
 */
export class QuorumOrigin {
  #learned: RestoreOrigin | undefined;

  of(document: FormatDocument | null): RestoreOrigin | undefined {
    return this.#learned ?? document?.restore;
  }

  /** Only for a controller without a log. Ignores an origin that is not newer than its own. */
  learn(origin: RestoreOrigin, document: FormatDocument | null): void {
    if (generationOf(origin) > generationOf(this.of(document))) this.#learned = origin;
  }

  /**
   * Adds a learned origin to the format document. To be called before the log gets its first
   * record.
   */
  store(formats: { load(): FormatDocument | null; save(document: FormatDocument): void }): void {
    if (this.#learned === undefined) return;
    const document = formats.load();
    if (document !== null) formats.save({ ...document, restore: this.#learned });
  }
}
