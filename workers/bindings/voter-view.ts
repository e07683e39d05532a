// The voters of a hosted quorum as this isolate knows them. Each controller adds the voters of its
// log to its replies, and the object of a removed one names its successors. The ids in the bindings
// are only where the search begins.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import type { KnownQuorum } from "../../src/controller/node/part-event.ts";
import { compareEnds, type EpochEnd } from "../../src/raft/storage/raft-log.ts";
import type { ClusterRecord } from "./cluster-record.ts";

export interface VoterView {
  /** The voters and the leader, by ascending id. */
  readonly endpoints: readonly ControllerEndpoint[];
  /**
   * The end of the log that has these voters. As in an election, the longer log is the newer one.
   */
  readonly logEnd: EpochEnd;
}

/** A reply of a controller's object. */
export interface WithView {
  readonly view?: VoterView | undefined;
}

type Known = { readonly view: VoterView; readonly ids: readonly number[] };
/** The part of `Env` that identifies the cluster. */
type Scope = { readonly CLUSTER?: { readonly record: Pick<ClusterRecord, "voters"> | null } };

/** By the scope of each cluster, so that a view ends with the bindings that use it. */
const newest = new WeakMap<object, Known>();
const ONLY_CLUSTER = {};

/** Undefined for a controller without records. */
export function viewOf({ endpoints, logEnd }: KnownQuorum): VoterView | undefined {
  if (logEnd === undefined || logEnd.endOffset === 0) return undefined;
  const listed = [...endpoints].map(([id, { host, port }]) => ({ id, host, port }));
  return { endpoints: listed.sort((a, b) => a.id - b.id), logEnd };
}

/** Ignores a view that is older than the known one. */
export function learnVoters(view: VoterView | undefined, env: Scope): void {
  if (view === undefined) return;
  const known = newestView(env);
  if (known !== undefined && compareEnds(view.logEnd, known.logEnd) < 0) return;
  newest.set(env.CLUSTER ?? ONLY_CLUSTER, withIds(view));
}

export function newestView(env: Scope): VoterView | undefined {
  return knownOf(env)?.view;
}

export function newestVoterIds(env: Scope): readonly number[] | undefined {
  return knownOf(env)?.ids;
}

/**
 * Until a controller has replied, the voters are those that the registry has stored, if they have
 * ever changed.
 */
function knownOf({ CLUSTER: cluster }: Scope): Known | undefined {
  const known = newest.get(cluster ?? ONLY_CLUSTER);
  const endpoints = cluster?.record?.voters ?? [];
  if (known !== undefined || endpoints.length === 0) return known;
  return withIds({ endpoints, logEnd: { epoch: 0, endOffset: 0 } });
}

function withIds(view: VoterView): Known {
  return { view, ids: view.endpoints.map(({ id }) => id) };
}
