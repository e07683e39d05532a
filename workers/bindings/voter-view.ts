// Tracks the current voters of each cluster on Cloudflare or under `quorate start`. The bindings
// name only the initial voters, and voters can be added and removed later. Each controller
// therefore attaches its view of the voters to its replies, as does the object of a removed
// controller. The isolate keeps the newest view that it has seen.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import type { KnownQuorum } from "../../src/controller/node/part-event.ts";
import { compareEnds, type EpochEnd } from "../../src/raft/storage/raft-log.ts";
import { type ClusterRecord, SCOPE } from "./cluster-record.ts";

export interface VoterView {
  /** The voters and the leader, by ascending id. */
  readonly endpoints: readonly ControllerEndpoint[];
  /**
   * The end of the log that these voters come from. Views are compared as logs are in an election.
   */
  readonly logEnd: EpochEnd;
}

/** A reply of a controller's object. */
export interface WithView {
  readonly view?: VoterView | undefined;
}

type Known = { readonly view: VoterView; readonly ids: readonly number[] };
/** The part of `Env` that identifies the cluster. */
type Scope = { readonly [SCOPE]?: { readonly record: Pick<ClusterRecord, "voters"> | null } };

/** Keyed by each cluster's `env[SCOPE]`, so that a view is freed together with those bindings. */
const newest = new WeakMap<object, Known>();
const ONLY_CLUSTER = {};

/** Builds a controller's view of the voters. Returns undefined if its log is empty or not open. */
export function viewOf({ endpoints, logEnd }: KnownQuorum): VoterView | undefined {
  if (logEnd === undefined || logEnd.endOffset === 0) return undefined;
  const listed = [...endpoints].map(([id, { host, port }]) => ({ id, host, port }));
  return { endpoints: listed.sort((a, b) => a.id - b.id), logEnd };
}

/** Remembers `view` for the cluster, unless a newer view is already known. */
export function learnVoters(view: VoterView | undefined, env: Scope): void {
  if (view === undefined) return;
  const known = newestView(env);
  if (known !== undefined && compareEnds(view.logEnd, known.logEnd) < 0) return;
  newest.set(env[SCOPE] ?? ONLY_CLUSTER, withIds(view));
}

export function newestView(env: Scope): VoterView | undefined {
  return knownOf(env)?.view;
}

export function newestVoterIds(env: Scope): readonly number[] | undefined {
  return knownOf(env)?.ids;
}

/**
 * Returns the newest view. Until a controller has replied, it falls back on the voters in the
 * registry's record, which lists them only if they have ever changed.
 */
function knownOf({ [SCOPE]: cluster }: Scope): Known | undefined {
  const known = newest.get(cluster ?? ONLY_CLUSTER);
  const endpoints = cluster?.record?.voters ?? [];
  if (known !== undefined || endpoints.length === 0) return known;
  return withIds({ endpoints, logEnd: { epoch: 0, endOffset: 0 } });
}

function withIds(view: VoterView): Known {
  return { view, ids: view.endpoints.map(({ id }) => id) };
}
