/**
 * Follows the end of the log. Over HTTP/1.1 a browser has six connections to a host for all its
 * tabs, so only the tab with a Web Lock waits for commits. It broadcasts the offset, and each tab
 * reads what it shows with its own token.
 */

import { effect } from "@preact/signals";
import { sleep } from "../../client/http/backoff.ts";
import { verdictOf } from "../../client/http/verdict.ts";
import { isActive } from "./activity.ts";
import { baseUrl } from "./location.ts";
import { api, clusterId, newestOffset, noteOffset, principal } from "./session.ts";

const WAIT_MS = 20_000;
const PAUSE_MS = 100;
const RETRY_MS = 500;

let followedUntilMs = 0;

/**
 * True while a tab waits for the next change. Its poll ignores the NoOpRecords of an idle log,
 * which would reload every screen.
 */
export function isLogFollowed(): boolean {
  return Date.now() < followedUntilMs;
}

function onPolled(offset: number): void {
  followedUntilMs = Date.now() + WAIT_MS + RETRY_MS;
  noteOffset(offset);
}

/** Keeps `newestOffset` up to date while the tab is active; returns the function that stops it. */
export function followLogEnd(): () => void {
  return effect(() => {
    if (!isActive.value) return;
    // Clusters of one deployment can have the same id.
    const name = `quorate ${baseUrl} ${clusterId.value} ${principal.value}`;
    const channel = new BroadcastChannel(name);
    channel.onmessage = ({ data }) => onPolled(data);
    const stop = new AbortController();
    const { signal } = stop;
    const run = (): Promise<void> => poll(channel, signal);
    // Locks need HTTPS or loopback. The request is rejected when the signal aborts.
    (navigator.locks?.request(name, { signal }, run) ?? run()).catch(() => {});
    return () => {
      stop.abort();
      channel.close();
    };
  });
}

async function poll(channel: BroadcastChannel, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      const { value } = await api().log.read({
        offset: newestOffset.peek() + 1,
        maxRecords: 1,
        waitMs: WAIT_MS,
        signal,
      });
      onPolled(value.high_watermark - 1);
      channel.postMessage(newestOffset.peek());
      await sleep(PAUSE_MS, signal);
    } catch (error) {
      followedUntilMs = 0;
      if (verdictOf(error) === 400 && (await isLogShorter())) location.reload();
      // The poll of the voters also reports offsets, so screens stay live without the permission to
      // read the log.
      await sleep(verdictOf(error) === 403 ? WAIT_MS : RETRY_MS, signal);
    }
  }
}

/**
 * True when the cluster was created again with the same id, so that all offsets are void. A restore
 * only raises them.
 */
async function isLogShorter(): Promise<boolean> {
  const known = newestOffset.peek();
  const response = await api()
    .caller()
    .catch(() => null);
  return (response?.offset ?? known) < known;
}
