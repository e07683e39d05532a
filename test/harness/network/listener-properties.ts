/** The listener of a broker or a controller. */

import type { Host } from "./host.ts";

/**
 * On a host, a server listens on all addresses, because they can change, and advertises the name.
 * Otherwise it uses 127.0.0.1.
 */
export function listenerProperties(
  listener: string,
  port: number,
  host: Host | undefined,
): Record<string, string> {
  if (host === undefined) return { listeners: `${listener}://127.0.0.1:${port}` };
  return {
    listeners: `${listener}://:${port}`,
    "advertised.listeners": `${listener}://${host.name}:${port}`,
  };
}
