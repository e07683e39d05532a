// Resolves the hosts of controller listeners as a JVM does, so that the same properties give the
// same addresses.

import { lookup, lookupService } from "node:dns/promises";
import { hostname } from "node:os";

/**
 * The host to which Node binds in the place of `host`; empty for all interfaces. A JVM accepts IPv6
 * connections at 0.0.0.0 too. Of the addresses of a name it prefers that of IPv4, also as a client.
 * An unknown name is returned unchanged.
 */
export async function bindHost(host: string): Promise<string> {
  if (host === "" || host === "0.0.0.0") return "";
  return (await addressOf(host)) ?? host;
}

/**
 * The fully qualified name of this machine, as from Java's getCanonicalHostName: the name of its
 * address if that name leads back to the address, and otherwise the address. In a pod, other pods
 * cannot resolve the short name. That is returned if it has no address.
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
