/** The URL, which holds the state of every screen: path, filters, offset and time zone. */

import { computed, signal } from "@preact/signals";

/** Undefined and empty values remove a parameter. */
type Params = Readonly<Record<string, string | number | undefined>>;

/** The path below which another Worker serves the deployment; empty by default. */
export const ROOT_PATH = document.body.dataset.rootPath ?? "";
/** The path of the cluster list. Each cluster's console is at `<LIST_PATH>/<name>`. */
export const LIST_PATH = `${ROOT_PATH}/clusters`;
const firstPath = location.pathname.slice(ROOT_PATH.length);

// These are constants, because going to another cluster or to the list loads a new page.
export const hasRegistry = document.body.hasAttribute("data-has-registry");
export const isList = /^\/clusters\/?$/.test(firstPath);
/** Undefined for the cluster at the root. */
export const clusterName = /^\/clusters\/([^/]+)/.exec(firstPath)?.[1];
const basePath = clusterName === undefined ? ROOT_PATH : `${LIST_PATH}/${clusterName}`;
/** The base URL of the API for this page. */
export const baseUrl = location.origin + basePath;
/** The base URL of the registry. */
export const deploymentUrl = location.origin + ROOT_PATH;

export const isLoopback = ["localhost", "127.0.0.1"].includes(location.hostname);
/** Whether this could be the deployment that `npm start` runs. */
export const isLocal = hasRegistry && isLoopback;
/** Whether this could be the cluster that `npm start` creates. */
export const isLocalCluster = isLocal && !isList && (clusterName ?? "default") === "default";

const url = signal(new URL(location.href));

/** The current screen's path, without the prefix that names the cluster. */
export const path = computed(() => url.value.pathname.slice(basePath.length) || "/");
/** Every parameter, as its name and its value. */
export const allParams = computed(() => [...url.value.searchParams]);
/** The offset that all screens show; undefined while they are live. */
export const atOffset = computed(() => integerParam("at"));
export const isLocalTime = computed(() => param("tz") === "local");
/** The parameters that every link keeps. */
const keptSearch = computed(() =>
  withParams("", "", { at: param("at"), tz: param("tz"), span: param("span") }),
);

export function param(name: string): string | undefined {
  return url.value.searchParams.get(name) || undefined;
}

/** `AddressGuard` refuses an address in which such a parameter is not a number. */
export function integerParam(name: string): number | undefined {
  const text = param(name) ?? "";
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

/** A link to another screen, at the same offset unless `params` has `at`. */
export function href(pathname: string, params: Params = {}): string {
  return withParams(basePath + pathname, keptSearch.value, params);
}

/** A link to this screen with other parameters. */
export function here(params: Params): string {
  return withParams(url.value.pathname, url.value.search, params);
}

/** A link to the log down from an offset. It leaves the past if that offset is in its future. */
export function logHref(lastOffset: number, params: Params = {}): string {
  const at = (atOffset.value ?? -1) >= lastOffset ? atOffset.value : undefined;
  return href("/log", { at, before: lastOffset + 1, ...params });
}

export function topicPath(topic: string, partition?: number): string {
  return `/topics/${encodeURIComponent(topic)}${partition === undefined ? "" : `/${partition}`}`;
}

export function navigate(target: string, mode: "push" | "replace" = "push"): void {
  const before = location.pathname;
  history[`${mode}State`](null, "", target);
  url.value = new URL(location.href);
  if (location.pathname !== before) showTop();
}

/** Scrolls to the top of the screen, and takes the focus along. */
export function showTop(): void {
  scrollTo(0, 0);
  document.querySelector("main")?.focus({ preventScroll: true });
}

/** Follows links between screens without loading the page again. */
export function interceptLinks(): void {
  addEventListener("popstate", () => {
    url.value = new URL(location.href);
  });
  addEventListener("click", (event) => {
    const link = (event.target as Element).closest("a[href^='/']:not([target])");
    const target = link?.getAttribute("href");
    if (!target || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    const before = atOffset.value;
    navigate(target);
    // The notice about the past, and the screen's verdict, are at the top.
    if (atOffset.value !== before && link?.closest("main")) showTop();
  });
}

function withParams(pathname: string, search: string, params: Params): string {
  const all = new URLSearchParams(search);
  for (const [name, value] of Object.entries(params)) {
    if (value === undefined || value === "") all.delete(name);
    else all.set(name, String(value));
  }
  return all.size === 0 ? pathname : `${pathname}?${all}`;
}
