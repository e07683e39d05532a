/**
 * The origin and host name of URLs. Both are cached, because parsing a URL costs more than a lookup
 * and requests have few origins.
 */

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import { badRequest, type HttpError } from "./kafka-error.ts";

/** We cache plain strings rather than a URL object, whose getters call into the platform. */
type Root = Pick<URL, "origin" | "hostname">;

/**
 * A DNS name or IP address, with an optional port. The length is limited because every link repeats
 * it, and a page can have thousands of links.
 */
const HOST = /^[\w.:[\]-]{1,260}$/;

const cache = new BoundedCache<string, Root>(100);

/** The origin of a URL, such as `https://example.com`. */
export function originOf(url: string): string {
  return rootOf(url).origin;
}

/** The host name of a URL, such as `example.com`. */
export function hostnameOf(url: string): string {
  return rootOf(url).hostname;
}

/**
 * Throws 400 for an invalid host. The URL is built from the header, so a slash in it would replace
 * the path.
 */
export function checkHost({ url, headers }: Pick<Request, "url" | "headers">): void {
  const header = headers.get("Host");
  if (header !== null && !HOST.test(header)) throw invalidHost();
  rootOf(url);
}

/**
 * Parses the URL up to the first slash after the authority, on which origin and host name depend.
 */
function rootOf(url: string): Root {
  const pathStart = url.indexOf("/", url.indexOf("//") + 2);
  const root = pathStart < 0 ? url : url.slice(0, pathStart);
  const cached = cache.get(root);
  if (cached !== undefined) return cached;
  const parsed = URL.parse(root);
  if (parsed !== null) return cache.set(root, { origin: parsed.origin, hostname: parsed.hostname });
  throw invalidHost();
}

function invalidHost(): HttpError {
  return badRequest("Invalid Host header. Expected: a host name, optionally with a port.");
}
