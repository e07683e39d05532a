/** Recognizes the hosts that java.net.InetAddress can resolve without a DNS lookup. */

import { parseIpv6 } from "../../base/ip-address.ts";

/**
 * True for IPv4 addresses, including those with fewer than four parts, for IPv6 addresses, with or
 * without brackets, and for localhost.
 */
export function isHostAddress(host: string): boolean {
  if (host.toLowerCase() === "localhost") return true;
  if (!host.includes(":")) return isIpv4(host);
  return parseIpv6(/^\[(.*)\]$/.exec(host)?.[1] ?? host) !== null;
}

/** As in Java, the last part fills all remaining bytes, so 10.1 means 10.0.0.1. */
function isIpv4(host: string): boolean {
  const parts = host.split(".");
  if (parts.length > 4 || !parts.every((part) => /^\d+$/.test(part))) return false;
  const last = Number(parts.pop());
  return parts.every((part) => Number(part) <= 0xff) && last < 256 ** (4 - parts.length);
}
