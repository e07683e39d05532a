// Node resolves names in two threads, and cannot cancel a lookup. Attempts to reach one peer whose name server does not respond
// would fill both threads and their queue, so that no other peer could be reached either.

import type { LookupFunction } from "node:net";

type Callback = Parameters<LookupFunction>[2];

/** Returns a `lookup` for sockets with the same options, which has at most one call in progress for each name. It keeps no result. */
export function sharedLookup(lookup: LookupFunction): LookupFunction {
  const waiting = new Map<string, Callback[]>();
  return (host, options, callback) => {
    const others = waiting.get(host);
    if (others !== undefined) {
      others.push(callback);
      return;
    }
    const callbacks = [callback];
    lookup(host, options, (...result) => {
      waiting.delete(host);
      for (const each of callbacks) each(...result);
    });
    waiting.set(host, callbacks);
  };
}
