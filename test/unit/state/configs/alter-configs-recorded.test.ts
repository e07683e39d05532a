/**
 * After the recorded log of Kafka 4.3.1, the config changes that brokers forwarded result in the
 * records that Kafka wrote.
 */

import { expect, it } from "vitest";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { recordedCallsOf, responseJson } from "../../protocol/recordings.ts";
import { decideIncrementalAlterConfigs } from "../decisions.ts";
import { applyRecordedLog, recordedRecords } from "../recorded-log.ts";

const calls = recordedCallsOf("incrementalAlterConfigs");
const store = new MemoryVersionedStore();
applyRecordedLog(store);

function bytesOf(records: readonly NewRecord[]): string[] {
  return records.map((each) => Buffer.from(encodeRecord(each)).toString("hex"));
}

it.each([
  ["topic foo", "foo", 144, 145],
  ["broker 11", "11", 152, 152],
  ["all brokers", "", 155, 155],
])(
  "AlterConfigs returns and writes what a Kafka 4.3.1 controller did: %s",
  (_, resourceName, baseOffset, lastOffset) => {
    const call = calls.find(({ request }) => request.resources[0]?.resourceName === resourceName);
    if (call === undefined) throw new Error(`${resourceName} was not altered in the recording`);
    const { records, response } = decideIncrementalAlterConfigs(
      call.request,
      new MetadataReader(store, baseOffset - 1),
      { permissions: { authorize: () => true }, forwarded: true },
    );
    const written = recordedRecords(baseOffset, lastOffset + 1) as readonly NewRecord[];
    expect(written).toHaveLength(lastOffset - baseOffset + 1);
    expect(bytesOf(records)).toEqual(bytesOf(written));
    expect(responseJson("incrementalAlterConfigs", call.version, response)).toEqual(call.response);
  },
);
