// Decides whether the CLI or a bridge reaches a gateway directly or through a proxy. Requests and
// WebSockets all use node:http, so they share the same proxy and trusted certificates on every
// version of Node.

import { type ClientRequest, Agent as HttpAgent } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import { HttpsProxyAgent } from "https-proxy-agent";
import { getProxyForUrl } from "proxy-from-env";
import { IDLE_CONNECTION_MS } from "../../../client/http/runtime-fetch.ts";
import { SLOW_LINK } from "../slow-link.ts";

/** Cloudflare's rules against bots can refuse a request without a User-Agent. */
export const COMMON_HEADERS = { "user-agent": "quorate" };

const LOOPBACK_NAMES = ["localhost", "127.0.0.1", "[::1]"];
const POOL = { ...SLOW_LINK, keepAlive: true, timeout: IDLE_CONNECTION_MS };
const plainAgent = new HttpAgent(POOL);
const tlsAgent = new HttpsAgent(POOL);

/**
 * Returns the proxy that HTTPS_PROXY and NO_PROXY select for a URL, or null to connect directly.
 * URLs without TLS never use the proxy, which could read the access token. Throws if HTTPS_PROXY is
 * invalid.
 */
export function proxyFor(url: URL): URL | null {
  const text = process.env.https_proxy || process.env.HTTPS_PROXY;
  if (!text || !hasTls(url) || LOOPBACK_NAMES.includes(url.hostname)) return null;
  if (getProxyForUrl(`https://${url.host}`) === "") return null;
  const complete = text.includes("://") ? text : `http://${text}`;
  if (/^https?:/i.test(complete) && URL.canParse(complete)) return new URL(complete);
  // Leave the value out of the message, because it can contain a password.
  throw new Error("HTTPS_PROXY is invalid. Allowed: an http:// or https:// URL");
}

/** The agent for one request or WebSocket. `signal` ends the wait for the tunnel of a proxy. */
export function agentFor(url: URL, signal: AbortSignal | null | undefined): HttpAgent {
  const proxy = proxyFor(url);
  if (proxy === null) return hasTls(url) ? tlsAgent : plainAgent;
  // A request has no socket until the proxy has answered, so its own abort would close nothing.
  const connecting = new AbortController();
  const abort = (): void => connecting.abort();
  signal?.addEventListener("abort", abort);
  const agent = new HttpsProxyAgent(proxy, { ...SLOW_LINK, signal: connecting.signal });
  return agent.once("proxyConnect", ({ statusCode }, request: ClientRequest) => {
    signal?.removeEventListener("abort", abort);
    // Otherwise the proxy's error page would be mistaken for a response from the gateway.
    if (statusCode !== 200) request.destroy(new Error(`no tunnel: status ${statusCode}`));
  });
}

function hasTls({ protocol }: URL): boolean {
  return protocol === "https:" || protocol === "wss:";
}

/** The reason for a failed connection, with the proxy if there is one. */
export function failureReason(url: URL, reason: string): string {
  const proxy = proxyFor(url);
  return proxy === null ? reason : `${reason} (through HTTPS_PROXY ${proxy.host})`;
}
