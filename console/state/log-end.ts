/**
 * Long-polls the end of the log, so that screens reload when something is committed.
 *
 * Over HTTP/1.1, all of a browser's tabs share six connections to a host. Only the tab that holds a
 * Web Lock therefore polls. It broadcasts each new offset, and every tab then reads its own data
 * with its own token.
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
 * True while some tab is polling the log. `voters.ts` then ignores the offsets that it sees,
 * because they also advance with an idle log's NoOpRecords, and would reload every screen.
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
    // The name includes the URL, because two clusters in a deployment can have the same ID.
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
      // A user who may not read the log still gets live screens, from the offsets in `voters.ts`.
      await sleep(verdictOf(error) === 403 ? WAIT_MS : RETRY_MS, signal);
    }
  }
}

/**
 * Whether the log now ends before an offset that we have seen. That means that the cluster was
 * recreated with the same ID, because a restore only ever raises offsets.
 */
async function isLogShorter(): Promise<boolean> {
  const known = newestOffset.peek();
  const response = await api()
    .caller()
    .catch(() => null);
  return (response?.offset ?? known) < known;
}
