/**
 * Two prefixes can precede an API path. The base path, `/clusters/<name>`, selects a cluster in a
 * deployment with a registry. Before that comes the root path, QUORATE_BASE_PATH, if Quorate is
 * mounted inside another Worker.
 */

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

/** The root path, which is empty by default. It is removed from requests, and added to links. */
export function rootPathOf(env: unknown): string {
  return (env as Env | undefined)?.QUORATE_BASE_PATH ?? "";
}

/** Removes the root path from a request's URL, unless the caller's router has already done so. */
export function withoutRootPath(request: Request, env: Env): Request {
  const rootPath = rootPathOf(env);
  if (rootPath === "") return request;
  const url = new URL(request.url);
  if (!`${url.pathname}/`.startsWith(`${rootPath}/`)) return request;
  url.pathname = url.pathname.slice(rootPath.length);
  return new Request(url, request);
}
