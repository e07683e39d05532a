/**
 * Validates the path parameters and the query of URLs. Results are cached, because requests repeat
 * URLs and a lookup costs less than validation.
 */

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import { badRequest } from "../http/kafka-error.ts";
import type { GatewayContext } from "./gateway-context.ts";
import { readParams, readQuery } from "./input.ts";
import type { Route } from "./route.ts";

/** Frozen, because requests share it. */
export interface CheckedUrl {
  readonly params: unknown;
  readonly query: unknown;
}

interface CachedUrl extends CheckedUrl {
  readonly route: Route;
}

const MAX_CACHED_LENGTH = 500;
const cache = new BoundedCache<string, CachedUrl>(1000);

/** Throws 400 for an invalid URL. Only valid URLs are cached. */
export function parseUrl(route: Route, context: GatewayContext): CheckedUrl {
  const { url } = context.req;
  const cached = cache.get(url);
  if (cached?.route === route) return cached;
  checkEncoding(url);
  const query = Object.freeze(readQuery(url, route.query));
  const params = Object.freeze(readParams(paramsOf(route, context), route.params));
  const checked = { route, params, query };
  return url.length > MAX_CACHED_LENGTH ? checked : cache.set(url, checked);
}

/**
 * The path parameters, without the custom method that follows the last one in
 * `brokers/11:unregister`.
 */
function paramsOf({ path }: Route, { req }: GatewayContext): Record<string, string> {
  const params: Record<string, string> = req.param();
  const [, name, method] = /\{(\w+)\}(:\w+)$/.exec(path) ?? [];
  if (name === undefined || method === undefined) return params;
  return { ...params, [name]: params[name]?.slice(0, -method.length) ?? "" };
}

/**
 * Throws 400 for invalid percent-encoding. URL parsers keep or replace invalid sequences, which
 * would change the meaning of the request.
 */
function checkEncoding(url: string): void {
  if (!url.includes("%")) return;
  try {
    decodeURIComponent(url);
  } catch {
    throw badRequest(
      "Invalid percent-encoding in the URL. Allowed: %XX of UTF-8; %25 for % itself.",
    );
  }
}
