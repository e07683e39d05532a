/** Security headers for browsers: no content sniffing, no caching, no scripts, no referrer. */

/** The policy of responses that set none. */
const CONTENT_SECURITY_POLICY = "default-src 'none'; frame-ancestors 'none'";

const HEADERS = {
  "X-Content-Type-Options": "nosniff",
  "Cache-Control": "no-store",
  "Referrer-Policy": "no-referrer",
} as const;

/** The headers of a response without a policy of its own. */
export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  ...HEADERS,
  "Content-Security-Policy": CONTENT_SECURITY_POLICY,
};

/**
 * Sets the security headers. There are no CORS headers: pages of other origins cannot read
 * responses, and a preflight gets 405.
 */
export function setSecurityHeaders(headers: Headers): void {
  for (const [name, value] of Object.entries(HEADERS)) headers.set(name, value);
  if (!headers.has("Content-Security-Policy")) {
    headers.set("Content-Security-Policy", CONTENT_SECURITY_POLICY);
  }
}
