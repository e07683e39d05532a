/** The elections and broker failures that the time bar marks and Compare lists. */

import { brokerEventOf } from "../../client/sentences/causes.ts";
import type { Read } from "./query.ts";
import { api } from "./session.ts";

const MAX_MARKS = 30;

interface TimeMark {
  readonly offset: number;
  readonly timestampMs: number | undefined;
  readonly style: string;
  readonly text: string;
}

/** The last result with its offset. Compare usually needs what the time bar has just loaded. */
let last: { readonly offset: number | null; readonly marks: readonly TimeMark[] } | undefined;

/** The newest elections and broker failures, in log order. */
export async function loadMarks(read?: Read): Promise<readonly TimeMark[]> {
  if (last !== undefined && last.offset === read?.atOffset) return last.marks;
  const options = { ...read, pageSize: MAX_MARKS };
  const [elections, brokers] = await Promise.all([
    api().quorum.listElections(options).first(),
    api().history.ofBrokers(options).first(),
  ]);
  const marks = [
    ...elections.value.data.map(({ offset, leader_id, timestamp_ms }) => ({
      offset,
      timestampMs: timestamp_ms,
      style: "election",
      text: `controller ${leader_id} was elected`,
    })),
    ...brokers.value.data.flatMap(({ offset, batch, changes }) => {
      const isFenced = changes.some(
        ({ before, after }) =>
          before?.type === "BROKER" &&
          after?.type === "BROKER" &&
          !before.is_fenced &&
          after.is_fenced,
      );
      const text =
        brokerEventOf(batch?.cause, batch?.broker_records ?? [])?.text ?? "a broker was fenced";
      return isFenced ? { offset, timestampMs: batch?.timestamp_ms, style: "warning", text } : [];
    }),
  ].sort((a, b) => a.offset - b.offset);
  last = { offset: elections.offset === brokers.offset ? brokers.offset : null, marks };
  return marks;
}
