// The controllers that the gateway can call on a host with a dialer. No binding lists them: the
// local controller knows them from its log or its properties. It keeps this up to date for the
// entry points in its isolate.

import type { KnownQuorum } from "../../src/controller/node/part-event.ts";

let known: KnownQuorum = { clusterId: null, generation: 0, isEmpty: true, endpoints: new Map() };

export function setKnownQuorum(quorum: KnownQuorum): void {
  known = quorum;
}

/** Empty until the local controller has started. */
export function knownQuorum(): KnownQuorum {
  return known;
}

/**
 * A controller that makes room in a full database has a log, but has not read its voters. The
 * endpoints from before its restart then apply, so that its gateway still reaches the leader.
 */
export function withLastEndpoints(quorum: KnownQuorum): KnownQuorum {
  const isLogClosed = !quorum.isEmpty && quorum.logEnd === undefined;
  if (!isLogClosed || quorum.endpoints.size > 0) return quorum;
  return { ...quorum, endpoints: known.endpoints };
}

/** In ascending order. */
export function knownControllers(ownId: number): readonly number[] {
  return [...new Set([ownId, ...known.endpoints.keys()])].sort((a, b) => a - b);
}
