// The controllers that a self-hosted gateway can call. They are not listed in a binding. Instead,
// the local controller learns them from its log or its properties, and `KafkaTransport` copies them
// here every second for the entry points in the same isolate.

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
 * Fills in the last known endpoints if the controller cannot tell them right now. That happens
 * while it frees space in a full database: it has a log, but has not read the voters from it. With
 * the endpoints from before its restart, its gateway can still reach the leader.
 */
export function withLastEndpoints(quorum: KnownQuorum): KnownQuorum {
  const isLogClosed = !quorum.isEmpty && quorum.logEnd === undefined;
  if (!isLogClosed || quorum.endpoints.size > 0) return quorum;
  return { ...quorum, endpoints: known.endpoints };
}

/** The IDs of all known controllers, including `ownId`, in ascending order. */
export function knownControllers(ownId: number): readonly number[] {
  return [...new Set([ownId, ...known.endpoints.keys()])].sort((a, b) => a - b);
}
