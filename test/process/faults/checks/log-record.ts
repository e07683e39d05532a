/** Reads the committed log over HTTP. */

import type { Quorate } from "../../../harness/quorate.ts";
import { retry } from "../driver/run.ts";

const PAGE = 10_000;

/** A record as the HTTP API returns it. */
export interface LogRecord {
  readonly offset: number;
  readonly type: string;
  readonly data: Readonly<Record<string, unknown>>;
}

interface LogPage {
  readonly data: readonly LogRecord[];
  readonly next_offset: number;
}

/** All records up to `lastOffset`, or those that match a filter such as "type=TOPIC_RECORD". */
export async function readLog(
  quorate: Pick<Quorate, "get">,
  lastOffset: number,
  filter = "",
): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  for (let offset = 0; offset <= lastOffset;) {
    const query = `?offset=${offset}&max_records=${PAGE}${filter === "" ? "" : `&${filter}`}`;
    const page = await retry(() => quorate.get<LogPage>(`/log${query}`));
    if (page.next_offset <= offset) throw new Error(`the log has no more at ${offset}`);
    for (const record of page.data) if (record.offset <= lastOffset) records.push(record);
    offset = page.next_offset;
  }
  return records;
}
