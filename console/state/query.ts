/**
 * Components load their data with `useQuery`. A live query reloads whenever the log grows, while a
 * query for a past offset loads only once. Temporary errors are retried, and nothing loads while
 * the tab is hidden or idle.
 */

import { computed, signal } from "@preact/signals";
import { useLayoutEffect, useState } from "preact/hooks";
import type { ApiResponse } from "../../client/http/api-response.ts";
import { sleep } from "../../client/http/backoff.ts";
import { isTemporary } from "../../client/http/verdict.ts";
import { whenActive } from "./activity.ts";
import { clusterTimeMs } from "./clock.ts";
import { atOffset, integerParam } from "./location.ts";
import { newestOffset } from "./session.ts";

export interface Query<T> {
  /** The latest value. It is kept during a reload and after a temporary error. */
  readonly value: T | undefined;
  readonly error: unknown;
  readonly isLoading: boolean;
}

/** The options that `load` passes on to the client's methods. */
export interface Read {
  readonly atOffset: number | undefined;
  readonly signal: AbortSignal;
}

interface QueryOptions {
  /** `timer` is for data that changes without a record. Default: `commit`. */
  readonly reloadOn?: "commit" | "timer" | "never";
  /** The shortest time between two loads. */
  readonly pauseMs?: number;
  /** Ignores the offset in the URL. */
  readonly isAlwaysLive?: boolean;
}

/** `show` publishes an intermediate value. `previous` is the result of the last load. */
type Load<T> = (read: Read, show: (value: T) => void, previous?: T) => Promise<T>;

/**
 * While true, queries do not reload: their requests would wait for a leader and occupy all
 * connections.
 */
export const isQuorumDown = signal(false);

/** Rises after each outage or pause. Until a live query has loaded again, its value is outdated. */
export const interruptions = signal(0);

interface Result<T> {
  readonly key?: string;
  readonly value?: T | undefined;
  readonly error?: unknown;
  /** When the load of `value` began, and the number of interruptions before it. */
  readonly loaded?: { readonly timeMs: number; readonly interruptions: number };
}

/** The results on the screen that claim to show the present. */
const liveResults = signal<readonly Result<unknown>[]>([]);

/** When the oldest live value on the screen was loaded; infinite if there is none. */
export const oldestLoadMs = computed(() =>
  Math.min(...liveResults.value.flatMap(({ loaded }) => loaded?.timeMs ?? [])),
);
export const hasOutdatedValue = computed(() =>
  liveResults.value.some(({ loaded }) => loaded?.interruptions !== interruptions.value),
);
export const hasFailedReload = computed(() =>
  liveResults.value.some(({ error }) => error !== undefined),
);

const PAUSE_MS = 250;
const RETRY_MS = 1000;
export const PAGE_ROWS = 100;
export const MAX_ROWS = 1000;

/** Runs `load` and keeps its result current. It starts over when `inputs` or the offset change. */
export function useQuery<T>(
  inputs: readonly unknown[],
  load: Load<T>,
  options: QueryOptions = {},
): Query<T> {
  const at = options.isAlwaysLive ? undefined : atOffset.value;
  const key = JSON.stringify([at, inputs]);
  const [state, setState] = useState<Result<T>>({});
  useLayoutEffect(() => {
    const stop = new AbortController();
    void keepLoaded(load, { atOffset: at, signal: stop.signal }, options, (result) => {
      if (!stop.signal.aborted) setState({ ...result, key });
    });
    return () => stop.abort();
  }, [key]);
  const isLive = at === undefined && options.reloadOn !== "never" && !options.isAlwaysLive;
  useLayoutEffect(() => {
    if (!isLive || state.value === undefined) return;
    liveResults.value = [...liveResults.peek(), state];
    return () => {
      liveResults.value = liveResults.peek().filter((one) => one !== state);
    };
  }, [state, isLive]);
  const isLoading = state.key !== key;
  return { value: state.value, error: isLoading ? undefined : state.error, isLoading };
}

async function keepLoaded<T>(
  load: Load<T>,
  read: Read,
  { reloadOn = "commit", pauseMs = PAUSE_MS }: QueryOptions,
  publish: (result: Result<T>) => void,
): Promise<void> {
  let shown: Result<T> = {};
  let value: T | undefined;
  await whenActive(read.signal);
  while (!read.signal.aborted) {
    const loadedOffset = newestOffset.peek();
    const loaded = { timeMs: clusterTimeMs(), interruptions: interruptions.peek() };
    const show = (next: T): void => {
      shown = { value: next, loaded };
      publish(shown);
    };
    let isDue = reloadOn === "timer";
    try {
      value = await load(read, show, value);
      show(value);
      if (read.atOffset !== undefined || reloadOn === "never") return;
      await sleep(pauseMs, read.signal);
    } catch (error) {
      isDue = isTemporary(error);
      if (!isDue) [shown, value] = [{}, undefined];
      publish({ ...shown, error });
      await sleep(RETRY_MS, read.signal);
    }
    await whenActive(
      read.signal,
      () =>
        !isQuorumDown.value &&
        (isDue || newestOffset.value > loadedOffset || interruptions.value > loaded.interruptions),
    );
  }
}

export interface Rows<T> {
  readonly rows: readonly T[];
  readonly hasMore: boolean;
}

export interface Pages<T> {
  pages(): AsyncIterable<
    ApiResponse<{
      readonly data: readonly T[];
      readonly metadata: { readonly next: string | null };
    }>
  >;
}

/** The first rows of a list. Pages can be short, so this can take several requests. */
export async function firstRows<T>(listing: Pages<T>, limit: number): Promise<Rows<T>> {
  const rows: T[] = [];
  for await (const { value } of listing.pages()) {
    rows.push(...value.data);
    if (rows.length >= limit)
      return {
        rows: rows.slice(0, limit),
        hasMore: rows.length > limit || value.metadata.next !== null,
      };
  }
  return { rows, hasMore: false };
}

/** The number of rows that the URL asks for. */
export function rowLimit(): number {
  return Math.min(integerParam("rows") || PAGE_ROWS, MAX_ROWS);
}

/** A query for as many rows of a list as the URL asks for. */
export function useRows<T>(
  inputs: readonly unknown[],
  list: (options: Read & { readonly pageSize: number }) => Pages<T>,
): Query<Rows<T>> {
  const limit = rowLimit();
  return useQuery([limit, ...inputs], (read) =>
    firstRows(list({ ...read, pageSize: PAGE_ROWS }), limit),
  );
}
