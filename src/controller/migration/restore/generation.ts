/**
 * Keeps a restored or recovered quorum apart from the quorum that it replaces. Both have the same
 * cluster ID, and may have the same node IDs and addresses. If the old voters came back and learned
 * the new epoch, they would elect their own leader in the next epoch.
 *
 * Each such quorum therefore has a generation number, which controllers compare when they connect.
 */

import type { ControllerIdentity } from "../../../protocol/controller-call.ts";
import type { EpochEnd } from "../../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import type { RestoreOrigin } from "../../call-data/restore.ts";

/**
 * The generation is the quorum's first epoch, or 0 if the quorum does not exclude former voters.
 */
export function generationOf(origin: RestoreOrigin | undefined): number {
  return origin?.excludesFormerVoters === true ? origin.epoch : 0;
}

/**
 * Whether a log shows that its generation has elected a leader. The first epoch has no leader, so
 * it takes a record from a later epoch.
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
 * What we tell a peer that connects. The generation is null if we have no log and have not learned
 * one yet.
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
 * Remembers which restore created this quorum. A controller that was formatted after the restore
 * learns that from a peer.
 */
export class QuorumOrigin {
  #learned: RestoreOrigin | undefined;

  of(document: FormatDocument | null): RestoreOrigin | undefined {
    return this.#learned ?? document?.restore;
  }

  /**
   * Adopts a peer's origin if it is newer than ours. Only a controller without a log may do this.
   */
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
