/**
 * Sessions live only in memory, but two facts about failed brokers must outlast a failover: which
 * brokers are still awaited after an early fencing, and in which order the brokers fell silent
 * before a hold. A new active controller finds both in the newest batch about each broker.
 */

import { decodeRecord } from "../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../protocol/record-batch.ts";
import type { BrokerWait } from "../../state/brokers/awaited-brokers.ts";
import type { BrokerState, MetadataView } from "../../state/model/metadata-view.ts";
import { onlyKey, RowKeys } from "../../state/table/rows/row-key.ts";
import type { ApplyingLog } from "../engine/metadata/applying-log.ts";
import { causeOf } from "../requests/queries/record-json.ts";

export type FailureLog = Pick<ApplyingLog, "batchAt" | "endOffset" | "startOffset" | "view">;

/** Reading a batch can take milliseconds, so we read only those of a few brokers. */
const MAX_EXAMINED_BROKERS = 16;

export class InheritedFailures {
  readonly #view: MetadataView;
  readonly #log: FailureLog;
  readonly #lastChangeOffset: (broker: BrokerState) => number;

  /** `view` is the state at the end of the log. */
  constructor(view: MetadataView, log: FailureLog) {
    const { reader } = log.view(view.offset, null);
    this.#view = view;
    this.#log = log;
    this.#lastChangeOffset = ({ brokerId }) =>
      reader.lastWriteOffset(onlyKey(RowKeys.broker(brokerId)));
  }

  /**
   * The brokers whose last record is an early fencing, which `decideEndOfWait` would have repeated.
   * Each is awaited for a full session, as in Kafka, where it would not be fenced yet.
   */
  waits(sessionMs: number, nowMs: number): BrokerWait[] {
    if (this.#view.markedCounts().offlinePartitions === 0) return [];
    const newest = this.#view
      .brokers()
      .filter(({ fenced, inControlledShutdown }) => fenced && !inControlledShutdown)
      .map((broker) => ({ broker, offset: this.#lastChangeOffset(broker) }))
      .sort((a, b) => b.offset - a.offset)
      .slice(0, MAX_EXAMINED_BROKERS);
    return newest.flatMap(({ broker: { brokerId, maintenance }, offset }): BrokerWait[] => {
      const wait = { brokerId, untilMs: nowMs + sessionMs };
      const batch = this.#log.batchAt(offset);
      if (hasReason(batch, "connections-closed")) return [wait];
      // A snapshot may have just replaced the fencing, or a maintenance may have followed it.
      const isHidden = batch === null ? this.#spanMs() < sessionMs : maintenance !== undefined;
      return isHidden ? [{ ...wait, isPrecaution: true }] : [];
    });
  }

  /** The broker IDs that `decideSilenceOrder` has recorded. Empty if the log has none. */
  silenceOrder(): number[] {
    const unfenced = this.#view.brokers().filter(({ fenced }) => !fenced);
    const offsets = unfenced.slice(0, MAX_EXAMINED_BROKERS).map(this.#lastChangeOffset);
    for (const offset of new Set(offsets.sort((a, b) => b - a))) {
      const batch = this.#log.batchAt(offset);
      if (batch === null || !hasReason(batch, "hold-began")) continue;
      return readRecords(batch).flatMap(({ value }) => {
        const { type, data } = decodeRecord(value);
        return type === "brokerRegistrationChange" ? data.brokerId : [];
      });
    }
    return [];
  }

  /** The time between the first and the last batch that earlier leaders have left in the log. */
  #spanMs(): number {
    const log = this.#log;
    const first = log.batchAt(log.startOffset);
    // The newest batch is the one with which this leader has begun its epoch.
    const last = log.batchAt((log.batchAt(log.endOffset - 1)?.baseOffset ?? 0) - 1);
    return first && last ? last.timestampMs - first.timestampMs : 0;
  }
}

function hasReason(batch: Batch | null, reason: string): boolean {
  return batch !== null && causeOf(batch, readRecords(batch))?.reason === reason;
}
