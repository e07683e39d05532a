/** How the gateway calls controllers, independent of the host that runs them. */

import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import type { LifecycleReply } from "../../bindings/lifecycle.ts";

/** Creates and deletes the controllers of a hosted quorum. See `LifecycleRequest`. */
export interface ControllerHost {
  /** The bucket of the scheduled backups, if there is one. */
  readonly backups?: R2Bucket | undefined;
  /** The folder of the cluster in that bucket; by default its id. */
  readonly backupFolder?: string | undefined;
  /** Since when the cluster should have had backups, in ms since 1970, if there is a bucket. */
  readonly backupsDueMs?: number | undefined;
  /** Describes each invalid variable and unknown property of the deployment. */
  readonly variableWarnings?: () => readonly string[];
  /** Without a `region`, a new object gets the region that has the fewest of `voterIds`. */
  create(
    id: number,
    document: FormatDocument,
    placement: { readonly region: string | undefined; readonly voterIds: readonly number[] },
  ): Promise<LifecycleReply>;
  delete(id: number, directoryId: string | undefined): Promise<LifecycleReply>;
  /** The location hint of a voter; null if it was created without one. */
  regionOf(id: number): Promise<string | null>;
  /** Stores the current voters in the registry. Never rejects. */
  onVotersChanged(): Promise<void>;
}

export interface ControllerTransport {
  /** True under `quorate start`, where one local process runs all controllers. */
  readonly isSingleProcess?: boolean;
  /** Absent on the local hosts, which cannot create controllers. */
  readonly host?: ControllerHost | undefined;
  /**
   * Whether a controller that replies as empty has lost its storage, because the registry knows
   * that all were formatted. Ask after the replies have arrived. Absent without a registry.
   */
  readonly expectsStorage?: (() => boolean) | undefined;
  /** The ids of the known voters, ascending. Any reply can change them. */
  ids(): readonly number[];
  /**
   * The controller in the gateway's own process, which has the lowest latency; null or absent when
   * there is none.
   */
  readonly nearestId?: number | null;
  /**
   * Roughly how far a controller is from a region, by default from the cluster's first region.
   * Absent without a registry.
   */
  readonly distanceKm?: (id: number, region?: string) => number;
  /** The cluster ID, if the registry knows it. It saves a new isolate a read. */
  readonly recordedClusterId?: string | undefined;
  /** Tells the registry the cluster ID in the background, unless it knows the ID. */
  readonly recordClusterId?: (clusterId: string) => void;
  /**
   * Calls a controller. After a rejection, the request may or may not have been applied. A call
   * that has to wait for its turn is not sent once `isAbandoned` is true.
   */
  call(id: number, request: ApiRequest, isAbandoned?: () => boolean): Promise<GatewayReply>;
}

/** The controller that most likely leads, because a cluster prefers its first region. */
export function likeliestLeader(
  { distanceKm = () => 0 }: ControllerTransport,
  ids: readonly number[],
): number | undefined {
  return ids.toSorted((a, b) => distanceKm(a) - distanceKm(b))[0];
}

/**
 * Calls `ask` for all known voters at once, and then for any new voters that their replies reveal.
 * Returns the results for the final list of voters, in ID order.
 */
export async function askVoters<T>(
  transport: ControllerTransport,
  ask: (id: number) => Promise<T>,
): Promise<Map<number, T>> {
  const results = new Map<number, T>();
  for (;;) {
    const ids = transport.ids();
    const missing = ids.filter((id) => !results.has(id));
    if (missing.length === 0) return new Map(ids.map((id) => [id, results.get(id) as T]));
    await Promise.all(missing.map(async (id) => results.set(id, await ask(id))));
  }
}
