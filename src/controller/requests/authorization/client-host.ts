/** The address of a client in the form that ACLs match on. */

import { BoundedCache } from "../../../base/bounded-cache.ts";
import { canonicalIp } from "../../../base/ip-address.ts";

/** Stands for a host that is not an IP address. Only ACLs for all hosts match it. */
export const UNKNOWN_HOST = "unknown";

/** The longest text that is cached: an IPv6 address with an embedded IPv4 address and a zone. */
const MAX_ADDRESS_LENGTH = 64;

/** Most requests come from a few clients. */
const hosts = new BoundedCache<string, string>(1000);

/** The canonical form of an IP address, as java.net.InetAddress prints it. */
export function clientHost(text: string): string {
  const cached = hosts.get(text);
  if (cached !== undefined) return cached;
  const host = canonicalIp(text) ?? UNKNOWN_HOST;
  return text.length <= MAX_ADDRESS_LENGTH ? hosts.set(text, host) : host;
}
