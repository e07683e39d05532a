/** Parses the output of kafka-dump-log for a metadata log: the records as Kafka decodes them. */

import type { LoggedRecord } from "./metadata-log.ts";

type DumpedRecord = Pick<LoggedRecord, "offset" | "type" | "version" | "data">;

const ROW = /^\| offset: (\d+) .* payload: (\{.*\})$/;

/** The data records of a dump; control records have another format. */
export function dumpedRecords(text: string): DumpedRecord[] {
  return text.split("\n").flatMap((line) => {
    const [, offset, payload] = ROW.exec(line) ?? [];
    if (payload === undefined) return [];
    const { type, version, data } = JSON.parse(payload) as DumpedRecord;
    return [{ offset: Number(offset), type: camelCased(type), version, data }];
  });
}

/** For example `PARTITION_CHANGE_RECORD` to `partitionChange`. */
function camelCased(type: string): string {
  const [first = "", ...words] = type
    .replace(/_RECORD$/, "")
    .toLowerCase()
    .split("_");
  return first + words.map((word) => `${word.slice(0, 1).toUpperCase()}${word.slice(1)}`).join("");
}
