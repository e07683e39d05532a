/**
 * The cache key of everything that is derived from the result of an HTTP read. The controller
 * caches the result itself by caller and read (`result-cache.ts`). The rest is identified by the
 * JSON text of the result: the response body that a route makes of it, and the events of the log
 * feed.
 */

/**
 * The JSON text of a result.
 *
 * Guarantee: equal keys mean equal results, because the key is the whole content. A cached value is
 * therefore right for each request that gets this text, whichever caller, offset, epoch or
 * controller it comes from. Results that differ by the permissions of the caller, after a
 * truncation or after a restart are different texts, so nothing is ever invalidated. The offset and
 * the epoch of a response are not part of the key and are never taken from a cache.
 */
export type ResultJson = string;

interface Result {
  readonly result: object;
  readonly json?: ResultJson;
}

export function jsonOfResult({ result, json }: Result): ResultJson {
  return json ?? JSON.stringify(result);
}

/**
 * The same for a part of the log, without the raw batches: only reads of decoded records share a
 * reply.
 */
export function jsonOfLog(reply: {
  readonly raw: Uint8Array;
  readonly json?: ResultJson;
}): ResultJson {
  if (reply.json !== undefined) return reply.json;
  const { raw: _, ...decoded } = reply;
  return JSON.stringify(decoded);
}
