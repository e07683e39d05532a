/** Serves the files of the web console. They contain no data of the cluster, so they need no authentication. */

import { SECURITY_HEADERS } from "./gateway/http/security-headers.ts";
import { PublicFile } from "./gateway/routing/public-file.ts";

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

/** Returns a function that finds the page, for the path of any screen, or one of its files; null for all other requests. */
export function consoleOf(
  texts: Readonly<Record<string, string>>,
): (request: Request) => PublicFile | null {
  const files = new Map(
    Object.entries(texts).map(([path, text]) => [
      path,
      new PublicFile(() => text, headersOf(path)),
    ]),
  );
  return ({ url, method }) => {
    const match = CONSOLE_URL.exec(url);
    if (match === null || (method !== "GET" && method !== "HEAD")) return null;
    return files.get(match[1] ?? "/") ?? null;
  };
}

function headersOf(path: string): Record<string, string> {
  return {
    ...SECURITY_HEADERS,
    "Content-Security-Policy": POLICY,
    "Content-Type": `${MEDIA_TYPES[path.split(".")[1] ?? ""] ?? "text/html"}; charset=utf-8`,
    "Cache-Control": path === "/" ? "no-cache" : "public, max-age=31536000, immutable",
    Vary: "Accept-Encoding",
  };
}
