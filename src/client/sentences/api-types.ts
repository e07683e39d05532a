/** The parts of the API that the sentences are made from. */

import type { ImageLine, LogRecord as PlainRecord } from "../generated/types.ts";

export interface Cause {
  readonly reason: string;
  readonly broker_id?: number | undefined;
  readonly since_contact_ms?: number | undefined;
  readonly principal?: string | undefined;
  readonly request?: string | undefined;
}
export type LogRecord = PlainRecord & {
  readonly batch_base_offset: number;
  readonly batch_last_offset: number;
  readonly topic_name?: string | undefined;
  readonly cause?: Cause | undefined;
};
export type MetadataItem = Exclude<ImageLine, { type: "IMAGE" | "END" }>;
export interface MetadataChange {
  readonly change: "ADDED" | "REMOVED" | "CHANGED";
  readonly offset: number;
  readonly before: MetadataItem | null;
  readonly after: MetadataItem | null;
}
export interface HistoryEntry {
  readonly offset: number;
  readonly changes: readonly MetadataChange[];
  readonly batch: null | {
    readonly base_offset: number;
    readonly last_offset: number;
    readonly epoch: number;
    readonly timestamp_ms: number;
    readonly cause?: Cause | undefined;
    readonly partition_changes: number;
    readonly broker_records: readonly LogRecord[];
  };
}
