// Resolves the hosts of controller listeners as a JVM does, so that the same properties give the
// same addresses.

import { lookup, lookupService } from "node:dns/promises";
import { hostname } from "node:os";

/**
 * Returns the address that Node must bind to behave like a JVM, or "" for all interfaces. A JVM
 * accepts IPv6 connections at 0.0.0.0 too, and prefers a name's IPv4 address both as a server and
 * as a client. An unknown name is returned unchanged.
 */
export async function bindHost(host: string): Promise<string> {
  if (host === "" || host === "0.0.0.0") return "";
  return (await addressOf(host)) ?? host;
}

/**
 * Returns this machine's fully qualified name, like Java's getCanonicalHostName. We need it because
 * Kubernetes pods cannot resolve each other's short names.
 *
 * Falls back to the IP address if the reverse lookup gives no name that resolves to that address,
 * and to the short name if there is no address.
 */
export async function canonicalHostName(): Promise<string> {
  const address = await addressOf(hostname());
  if (address === null) return hostname();
  try {
    const { hostname: name } = await lookupService(address, 0);
    const addresses = await lookup(name, { all: true });
    return addresses.some((one) => one.address === address) ? name : address;
  } catch {
    return address;
  }
}

function addressOf(name: string): Promise<string | null> {
  return lookup(name, { order: "ipv4first" }).then(
    ({ address }) => address,
    () => null,
  );
}
