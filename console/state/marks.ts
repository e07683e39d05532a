/** The elections and broker failures that the time bar marks and Compare lists. */

import type { HistoryEntry } from "../../client/quorate-client.ts";
import { brokerEventOf } from "../../client/sentences/causes.ts";
import { whenActive } from "./activity.ts";
import { PAGE_ROWS, type Pages, type Read } from "./query.ts";
import { api } from "./session.ts";

/** How many elections, and how many changes of brokers, one search reads at most. */
const MAX_SEARCHED = 2000;

interface TimeMark {
  readonly offset: number;
  readonly timestampMs: number | undefined;
  readonly style: string;
  readonly text: string;
}

interface Searched<T> {
  /** Newest first. */
  readonly rows: readonly T[];
  /** If the search has reached its limit, rows below this offset can be missing. Otherwise 0. */
  readonly cutOffset: number;
  /** The offset at which the search began. */
  readonly endOffset: number;
}

export type Marks = Searched<TimeMark>;

let known: Marks = { rows: [], cutOffset: 0, endOffset: -1 };

/** All marks up to now. Only the first call reads the whole history. */
export async function loadAllMarks(read?: Read): Promise<Marks> {
  const older = known;
  // An update usually finds few changes, and the controller reads a batch for each row.
  const newer = await loadMarks(older.endOffset, read, older.endOffset < 0 ? PAGE_ROWS : 10);
  const rows = newer.rows.filter(({ offset }) => offset <= newer.endOffset);
  known =
    newer.cutOffset > 0
      ? { ...newer, rows }
      : { ...newer, rows: [...rows, ...older.rows], cutOffset: older.cutOffset };
  return known;
}

/** The marks after the offset `from`. */
export async function loadMarks(from: number, read?: Read, pageSize = PAGE_ROWS): Promise<Marks> {
  const options = { ...read, pageSize };
  const [elections, brokers] = await Promise.all([
    rowsAfter(from, api().quorum.listElections(options), read),
    rowsAfter(from, api().history.ofBrokers(options), read),
  ]);
  const cutOffset = Math.max(elections.cutOffset, brokers.cutOffset);
  const rows = [
    ...elections.rows.map(({ offset, leader_id, timestamp_ms }) => ({
      offset,
      timestampMs: timestamp_ms,
      style: "election",
      text: `controller ${leader_id} was elected`,
    })),
    ...brokers.rows.filter(isFencing).map(({ offset, batch }) => ({
      offset,
      timestampMs: batch?.timestamp_ms,
      style: "warning",
      text: brokerEventOf(batch?.cause, batch?.broker_records ?? [])?.text ?? "a broker was fenced",
    })),
  ];
  return {
    rows: rows.filter(({ offset }) => offset >= cutOffset).sort((a, b) => b.offset - a.offset),
    cutOffset,
    endOffset: Math.min(elections.endOffset, brokers.endOffset),
  };
}

async function rowsAfter<T extends { readonly offset: number }>(
  from: number,
  listing: Pages<T>,
  read: Read | undefined,
): Promise<Searched<T>> {
  const rows: T[] = [];
  let endOffset: number | null = null;
  let cutOffset = 0;
  for await (const { value, offset } of listing.pages()) {
    endOffset ??= offset;
    rows.push(...value.data);
    const oldest = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
    if (oldest <= from || value.metadata.next === null) break;
    if (rows.length >= MAX_SEARCHED) {
      cutOffset = oldest;
      break;
    }
    await whenActive(read?.signal);
  }
  return {
    rows: rows.filter(({ offset }) => offset > from),
    cutOffset,
    endOffset: endOffset ?? from,
  };
}

function isFencing({ changes }: HistoryEntry): boolean {
  return changes.some(
    ({ before, after }) =>
      before?.type === "BROKER" && after?.type === "BROKER" && !before.is_fenced && after.is_fenced,
  );
}
