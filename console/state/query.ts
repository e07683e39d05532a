/**
 * Components load their data with `useQuery`. A live query reloads whenever the log grows, while a
 * query for a past offset loads only once. Temporary errors are retried, and nothing loads while
 * the tab is hidden or idle.
 */

import { signal } from "@preact/signals";
import { useLayoutEffect, useState } from "preact/hooks";
import type { ApiResponse } from "../../client/http/api-response.ts";
import { sleep } from "../../client/http/backoff.ts";
import { isTemporary } from "../../client/http/verdict.ts";
import { whenActive } from "./activity.ts";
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
  const [state, setState] = useState<{ key?: string; value?: T | undefined; error?: unknown }>({});
  useLayoutEffect(() => {
    const stop = new AbortController();
    void keepLoaded(load, { atOffset: at, signal: stop.signal }, options, (value, error) => {
      if (!stop.signal.aborted) setState({ key, value, error });
    });
    return () => stop.abort();
  }, [key]);
  const isLoading = state.key !== key;
  return { value: state.value, error: isLoading ? undefined : state.error, isLoading };
}

async function keepLoaded<T>(
  load: Load<T>,
  read: Read,
  { reloadOn = "commit", pauseMs = PAUSE_MS }: QueryOptions,
  publish: (value: T | undefined, error?: unknown) => void,
): Promise<void> {
  let value: T | undefined;
  await whenActive(read.signal);
  while (!read.signal.aborted) {
    const loadedOffset = newestOffset.peek();
    let isDue = reloadOn === "timer";
    try {
      value = await load(read, publish, value);
      publish(value);
      if (read.atOffset !== undefined || reloadOn === "never") return;
      await sleep(pauseMs, read.signal);
    } catch (error) {
      isDue = isTemporary(error);
      if (!isDue) value = undefined;
      publish(value, error);
      await sleep(RETRY_MS, read.signal);
    }
    await whenActive(
      read.signal,
      () => !isQuorumDown.value && (isDue || newestOffset.value > loadedOffset),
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
