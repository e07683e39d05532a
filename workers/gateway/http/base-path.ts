/** In a deployment with a registry, the whole API of each cluster is below `/clusters/<name>`. */

import type { Env } from "../../bindings/env.ts";

const CLUSTER_URL = /^\w+:\/\/[^/]+\/clusters\/([a-z0-9][a-z0-9-]{0,62})(?:[/?]|$)/;

/** Null for a URL that names no cluster. */
export function clusterNameOf(url: string): string | null {
  return CLUSTER_URL.exec(url)?.[1] ?? null;
}

/** Empty without a name. */
export function basePathOf(name: string | null): string {
  return name === null ? "" : `/clusters/${name}`;
}

/**
 * The path below which another Worker serves the whole deployment; empty by default. Only links
 * contain it.
 */
export function rootPathOf(env: unknown): string {
  return (env as Env | undefined)?.QUORATE_BASE_PATH ?? "";
}

/**
 * The request as if the deployment were at the root. The caller, such as a router, may have removed
 * the path already.
 */
export function withoutRootPath(request: Request, env: Env): Request {
  const rootPath = rootPathOf(env);
  if (rootPath === "") return request;
  const url = new URL(request.url);
  if (!`${url.pathname}/`.startsWith(`${rootPath}/`)) return request;
  url.pathname = url.pathname.slice(rootPath.length);
  return new Request(url, request);
}
