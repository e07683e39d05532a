/** Steps and observations for the tests of wrong clocks. */

import type { Cluster } from "../../../harness/controller/cluster.ts";

export const HOUR_MS = 3_600_000;
export const YEAR_MS = 365 * 24 * HOUR_MS;

export function othersThan(id: number): [number, number] {
  return [(id % 3) + 1, ((id + 1) % 3) + 1];
}

/** The detail of the fault `clock-skewed` at a controller; null without that fault. */
export function skewOf(cluster: Cluster, id: number): string | null {
  return cluster.status(id).faults.find(({ name }) => name === "clock-skewed")?.detail ?? null;
}

export function setAllClocks(cluster: Cluster, skewMs: number): void {
  for (const id of cluster.ids) cluster.setClock(id, skewMs);
}

/** Sets the clock of a controller, and delivers an event at the new time. */
export function stepClock(cluster: Cluster, id: number, skewMs: number): void {
  cluster.setClock(id, skewMs);
  cluster.deliver(id, { kind: "tick" });
}

/** Counts the requests for a clock that the controllers send from now on. */
export function countClockRequests(cluster: Cluster): () => number {
  let count = 0;
  for (const id of cluster.ids) {
    const { peerMessages } = cluster.parts(id);
    const request = peerMessages.request.bind(peerMessages);
    peerMessages.request = (voterId, kind, body, onResult) => {
      if (kind.name === "clock") count += 1;
      request(voterId, kind, body, onResult);
    };
  }
  return () => count;
}
