/**
 * Connects the console to its cluster. `connect` finds the cluster ID and checks the access token,
 * and `phase` tells the page what to show meanwhile. Whenever the cluster refuses the token, the
 * console returns to the sign-in form.
 */

import { signal } from "@preact/signals";
import { sleep } from "../../client/http/backoff.ts";
import { errorOf, messageOf } from "../../client/http/quorate-error.ts";
import { isAccountLimit, isClusterLost, isDenial, verdictOf } from "../../client/http/verdict.ts";
import { QuorateClient } from "../../client/quorate-client.ts";
import { whenActive } from "./activity.ts";
import { noteClock } from "./clock.ts";
import { baseUrl, isList } from "./location.ts";
import { stored } from "./preferences.ts";
import { forgetAddress, keepAddress, returnToAddress } from "./return-address.ts";

/** A sign-in link has its token in the fragment, which browsers never send to a server. */
const LINKED_TOKEN = /^#token=([\w-]+)$/;
const RETRY_MS = 2000;
/**
 * How long to wait for the token check before asking each controller instead. Without an active
 * controller, the check takes seconds to fail.
 */
const FIRST_CALLS_MS = 700;

export const phase = signal<
  "connecting" | "no-cluster" | "lost" | "unreachable" | "sign-in" | "ready"
>("connecting");
/** Null until the cluster is found. */
export const clusterId = signal<string | null>(null);
/** Null unless an access token has been accepted. */
export const principal = signal<string | null>(null);
/** Why the sign-in is shown again. */
export const signInProblem = signal<string | null>(null);
/** Names the limit of the Cloudflare account that stops the cluster; null if none does. */
export const accountLimit = signal<string | null>(null);
/** The last committed offset that this tab knows of; -1 at first. */
export const newestOffset = signal(-1);

/**
 * The token in session storage. Its key includes the cluster ID, so that a new cluster at the same
 * address is not sent the old cluster's token.
 */
let keptToken = signal("");
let token = "";

/** A client with the current token. It does not retry: queries do, and only in an active tab. */
export function api(): QuorateClient {
  return new QuorateClient({
    url: baseUrl,
    token: token || undefined,
    clusterId: clusterId.peek() ?? undefined,
    maxTries: 1,
    fetch: monitoredFetch,
  });
}

export function needsToken(): boolean {
  return phase.value === "sign-in" || token !== "";
}

export function noteOffset(offset: number | null): void {
  newestOffset.value = Math.max(newestOffset.peek(), offset ?? -1);
}

export function noteAccountLimit(error: unknown): void {
  accountLimit.value = isAccountLimit(error) ? messageOf(error) : null;
}

/** Waits until the cluster exists, then signs in with the token from the link or from storage. */
export async function connect(): Promise<void> {
  const linkedToken = takeLinkedToken();
  while (!isList && clusterId.value === null) {
    await whenActive();
    try {
      clusterId.value = await api().cluster.id();
      noteAccountLimit(undefined);
    } catch (error) {
      noteAccountLimit(error);
      if (isClusterLost(error)) phase.value = "lost";
      else phase.value = verdictOf(error) === 404 ? "no-cluster" : "unreachable";
      await sleep(RETRY_MS);
    }
  }
  const name = isList ? "deployment-token" : `token ${baseUrl} ${clusterId.value}`;
  keptToken = stored("sessionStorage", name);
  if (linkedToken) keptToken.value = linkedToken;
  token = keptToken.value;
  await checkToken();
}

/** Returns the token from the link that `npm start` prints, and removes it from the address bar. */
function takeLinkedToken(): string | undefined {
  const linked = LINKED_TOKEN.exec(location.hash)?.[1];
  if (linked) {
    history.replaceState(null, "", location.pathname + location.search);
    returnToAddress();
  }
  // If the console is already open, following the link changes only the fragment, so reload.
  addEventListener("hashchange", () => LINKED_TOKEN.test(location.hash) && location.reload());
  return linked;
}

async function checkToken(): Promise<void> {
  phase.value = "connecting";
  const sent = token;
  const checked = isList ? api().registry.list({ pageSize: 1 }).first() : identify();
  // Without a token there is nothing to check, so the screens can begin to load.
  const polled = sleep(FIRST_CALLS_MS).then(async () => {
    if (isList) await checked;
    else if (token !== "" && phase.peek() === "connecting")
      await api().quorum.listMembers().first();
  });
  await Promise.race([checked, polled]).catch(() => {});
  if (phase.peek() === "connecting" && token === sent) phase.value = "ready";
}

async function identify(): Promise<void> {
  const { value, offset } = await api().caller();
  principal.value = value.token_id === null ? null : value.principal;
  noteOffset(offset);
}

/** With `isKept` the token survives a reload of this tab. */
export function signIn(text: string, isKept: boolean): void {
  token = text;
  keptToken.value = isKept ? text : "";
  forgetAddress();
  void checkToken();
}

export function signOut(problem: string | null): void {
  token = "";
  keptToken.value = "";
  principal.value = null;
  signInProblem.value = problem;
  phase.value = "sign-in";
}

async function monitoredFetch(url: string, init: RequestInit): Promise<Response> {
  const sent = token;
  // Bypass the cache, because Chromium makes identical requests from several tabs take turns.
  const response = await fetch(url, { ...init, cache: "no-store" });
  noteClock(response);
  const isRefused = response.status === 401 && isDenial(await errorOf(response.clone(), false));
  if (isRefused && sent === token && phase.peek() !== "sign-in") {
    const problem = isList
      ? "This is not the bootstrap token."
      : "The access token is invalid, expired or revoked.";
    signOut(sent === "" ? null : problem);
    keepAddress();
  }
  return response;
}
