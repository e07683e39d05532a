/** The elections and broker failures that the time bar marks and Compare lists. */

import { brokerEventOf } from "../../src/client/sentences/causes.ts";
import type { Read } from "./query.ts";
import { api } from "./session.ts";

const MAX_MARKS = 30;

/** The newest elections and broker failures, in log order. */
export async function loadMarks(read?: Read) {
  const options = { ...read, pageSize: MAX_MARKS };
  const [elections, brokers] = await Promise.all([
    api().quorum.listElections(options).first(),
    api().history.ofBrokers(options).first(),
  ]);
  return [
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
}
