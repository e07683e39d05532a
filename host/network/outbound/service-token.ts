// The service token with which the commands and a bridge pass Cloudflare Access. It comes from the
// same variables as Wrangler's.

import { isLoopbackName } from "../../../workers/gateway/auth/access.ts";
import { headerProblem, secretFromEnvironment } from "../../storage/secrets/secret-sources.ts";

type HeaderValues = Readonly<Record<string, string>>;

/**
 * Reads the service token, and returns a function that gives the headers for a request or a
 * WebSocket. There are none unless both variables are set, the target has the origin of one of
 * `gatewayUrls`, and it uses TLS or loopback. Throws if a variable is invalid.
 */
export function serviceTokenFor(
  gatewayUrls: readonly string[],
): (target: string | URL) => HeaderValues {
  const id = read("CLOUDFLARE_ACCESS_CLIENT_ID");
  const secret = read("CLOUDFLARE_ACCESS_CLIENT_SECRET");
  if (id === undefined || secret === undefined) return () => ({});
  const headers = { "cf-access-client-id": id, "cf-access-client-secret": secret };
  const origins = gatewayUrls
    .map(httpUrlOf)
    .filter(({ protocol, hostname }) => protocol === "https:" || isLoopbackName(hostname))
    .map(({ origin }) => origin);
  return (target) => (origins.includes(httpUrlOf(target).origin) ? headers : {});
}

function read(name: string): string | undefined {
  const value = secretFromEnvironment(name);
  const problem = headerProblem(value, process.env[`${name}_FILE`] || name);
  if (problem !== null) throw new Error(problem);
  return value;
}

function httpUrlOf(url: string | URL): URL {
  return new URL(String(url).replace(/^ws/i, "http"));
}
