// The controllers that the gateway can call on a host with a dialer. No binding lists them: the local controller knows them
// from its log or its properties. It runs in the same isolate as the gateway, and keeps this list up to date.

let known: readonly number[] | null = null;

export function setKnownControllers(ids: readonly number[]): void {
  known = [...new Set(ids)].sort((a, b) => a - b);
}

/** In ascending order. Only the local controller until it has started. */
export function knownControllers(ownId: number): readonly number[] {
  return known ?? [ownId];
}
