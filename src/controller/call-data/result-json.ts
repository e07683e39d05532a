/**
 * The key under which the gateway caches what it builds from a read's result, such as an HTTP body
 * or the events of a log feed. The results themselves are cached by the controller, in
 * `result-cache.ts`.
 */

/**
 * The JSON text of a result.
 *
 * The key is the whole content, so a cached value is right for every request that gets the same
 * text, and nothing ever needs invalidating. If a result differs, because of the caller's
 * permissions or a truncation for example, so does its key. A response's offset and epoch are not
 * part of the key, and never come from a cache.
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
 * The key for a log read. It leaves out the raw batches, because only decoded replies are shared.
 */
export function jsonOfLog(reply: {
  readonly raw: Uint8Array;
  readonly json?: ResultJson;
}): ResultJson {
  if (reply.json !== undefined) return reply.json;
  const { raw: _, ...decoded } = reply;
  return JSON.stringify(decoded);
}
