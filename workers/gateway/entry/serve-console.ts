/**
 * Serves the files of the web console. They contain no data of the cluster, so they need no
 * authentication.
 */

import type { Env } from "../../bindings/env.ts";
import { rootPathOf } from "../http/base-path.ts";
import { SECURITY_HEADERS } from "../http/security-headers.ts";
import { PublicFile } from "../routing/public-file.ts";

const SCREEN = "/(?:log|compare|tour|docs|(?:topics|brokers)(?:/[^?]*)?)?";
/** We test every request against this pattern, which is cheaper than parsing its URL. */
const CONSOLE_URL = urlPattern(SCREEN);
/** With a registry, there are also the list of the clusters and the screens of each one. */
const DEPLOYMENT_URL = urlPattern(
  `${SCREEN}|/clusters(?:/|/[a-z0-9][a-z0-9-]{0,62}(?:${SCREEN})?)?`,
);

function urlPattern(pages: string): RegExp {
  return new RegExp(`^\\w+://[^/]+(?:(/assets/[^?]+)|${pages})(?:\\?|$)`);
}

const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  js: "text/javascript",
  css: "text/css",
  svg: "image/svg+xml",
};

/**
 * Returns a function that finds the console's file for a request, or null if the request is not for
 * the console. All screens share one HTML page.
 */
export function consoleOf(
  texts: Readonly<Record<string, string>>,
): (request: Request, env: Env) => PublicFile | null {
  const files = new Map(
    Object.entries(texts).map(([path, text]) => [
      path,
      new PublicFile(() => text, headersOf(path)),
    ]),
  );
  let deploymentPage: { readonly rootPath: string; readonly file: PublicFile } | undefined;
  return ({ url, method, headers }, env) => {
    const { REGISTRY: registry } = env;
    const match = (registry === undefined ? CONSOLE_URL : DEPLOYMENT_URL).exec(url);
    if (match === null || (method !== "GET" && method !== "HEAD")) return null;
    if (match[1] !== undefined) return files.get(match[1]) ?? null;
    if (isApiClient(headers)) return null;
    if (registry === undefined) return files.get("/") ?? null;
    const rootPath = rootPathOf(env);
    if (deploymentPage?.rootPath !== rootPath) {
      const file = new PublicFile(() => pageOf(texts, rootPath), headersOf("/"));
      deploymentPage = { rootPath, file };
    }
    return deploymentPage.file;
  };
}

/**
 * An API client that mistakes a screen such as /topics for an API path should get an error, not
 * HTML.
 */
function isApiClient(headers: Headers): boolean {
  return headers.has("Authorization") && !headers.get("Accept")?.includes("text/html");
}

function pageOf({ "/": page = "" }: Readonly<Record<string, string>>, rootPath: string): string {
  return page
    .replaceAll('="/', `="${rootPath}/`)
    .replace("<body>", `<body data-has-registry data-root-path="${rootPath}">`);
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
