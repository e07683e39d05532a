/** After the recorded log of Kafka 4.3.1, CreateTopics returns and writes what Kafka did. */

import { expect, it } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { decodeRecord, encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { recordedCallsOf, responseJson } from "../../protocol/recordings.ts";
import { decideCreateTopics } from "../decisions.ts";
import { applyRecordedLog, recordedRecords } from "../recorded-log.ts";
import { EVERY_PERMISSION } from "./topic-permissions.ts";

const store = new MemoryVersionedStore();
applyRecordedLog(store);
const calls = recordedCallsOf("createTopics");

interface Response {
  readonly topics: readonly {
    readonly topicId: string;
    readonly configs: readonly { readonly name: string }[];
  }[];
}

function decide(view: MetadataView, { request, version }: (typeof calls)[number]) {
  const defaults = { partitions: 1, replicationFactor: 1 };
  const prng = Prng.fromNumber(1);
  const permissions = EVERY_PERMISSION;
  return decideCreateTopics(request, view, { prng, version, defaults, permissions });
}

/** Without the random parts: the topic id and the placement. */
function withoutChance(records: readonly { readonly type: string; readonly data: object }[]) {
  return records.map(({ type, data }) => {
    const { topicId, replicas, isr, leader, directories, ...rest } = data as Record<
      string,
      unknown
    >;
    return [type, rest];
  });
}

it.each([
  ["foo", 47, 50],
  ["bar", 124, 132],
  ["doomed", 135, 137],
  ["__consumer_offsets", 184, 237],
  ["__transaction_state", 248, 303],
])(
  "CreateTopics returns and writes what Kafka did, apart from random choices: %s",
  (name, baseOffset, lastOffset) => {
    const call = calls.find(({ request }) => request.topics[0]?.name === name);
    if (call === undefined) throw new Error(`${name} was not created in the recording`);
    const view = new MetadataReader(store, baseOffset - 1);
    const { response, records } = decide(view, call);
    const [answer] = (responseJson("createTopics", call.version, response) as unknown as Response)
      .topics;
    const [recorded] = (call.response as Response).topics;
    // Later releases have added topic configs.
    const names = new Set(recorded?.configs.map((config) => config.name));
    const configs = answer?.configs.filter((config) => names.has(config.name));
    expect({ ...answer, configs, topicId: "" }).toEqual({ ...recorded, topicId: "" });
    const decoded = records.map((each) => decodeRecord(encodeRecord(each)));
    expect(withoutChance(decoded)).toEqual(
      withoutChance(recordedRecords(baseOffset, lastOffset + 1)),
    );
  },
);

it("CreateTopics refuses a topic that another broker has just created with the same request", () => {
  const call = calls.find(
    ({ response }) => (response as Response).topics[0]?.topicId === "AAAAAAAAAAAAAAAAAAAAAA",
  );
  const { response } = decide(new MetadataReader(store, 250), call!);
  expect(response.topics).toMatchObject([
    { errorCode: 36, errorMessage: "Topic '__consumer_offsets' already exists." },
  ]);
});
