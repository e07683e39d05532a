/** Serves the files of the web console. They contain no data of the cluster, so they need no authentication. */

import { acceptsGzip } from "./gateway/http/accepts-gzip.ts";
import { SECURITY_HEADERS } from "./gateway/http/security-headers.ts";

/** Every request is tested, and a pattern costs less than parsing its URL. */
const CONSOLE_URL =
  /^\w+:\/\/[^/]+(?:(\/assets\/[^?]+)|\/(?:log|compare|tour|docs|(?:topics|brokers)(?:\/[^?]*)?)?)(?:\?|$)/;

const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  js: "text/javascript",
  css: "text/css",
  svg: "image/svg+xml",
};

/** The page, for the path of any screen, or one of its files; null for all other requests. */
export function consoleResponse(
  files: Readonly<Record<string, string>>,
  request: Request,
): Response | null {
  const match = CONSOLE_URL.exec(request.url);
  if (match === null || (request.method !== "GET" && request.method !== "HEAD")) return null;
  const [, path = "/"] = match;
  const text = files[path];
  if (text === undefined) return null;
  return new Response(text, {
    headers: {
      ...SECURITY_HEADERS,
      "Content-Security-Policy": POLICY,
      "Content-Type": `${MEDIA_TYPES[path.split(".")[1] ?? ""] ?? "text/html"}; charset=utf-8`,
      "Cache-Control": path === "/" ? "no-cache" : "public, max-age=31536000, immutable",
      Vary: "Accept-Encoding",
      // The runtime compresses a body that has this header.
      ...(acceptsGzip(request) && {
        "Content-Encoding": "gzip",
      }),
    },
  });
}
