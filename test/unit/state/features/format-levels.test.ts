/** The feature levels of a new cluster by release, and its bootstrap records. */

import { expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Refusal } from "../../../../src/base/refusal.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { bootstrapRecords, resolveFormat } from "../../../../src/state/features/format-levels.ts";
import { levelOf, MetadataVersion } from "../../../../src/state/features/metadata-version.ts";
import { kafkaFixture, newestLevel } from "../../../support/kafka-fixtures.ts";
import { recordedBatches } from "../recorded-log.ts";

it("bootstrap records equal those of Kafka", () => {
  const recorded = recordedBatches("metadata.log.jsonl")[0]?.records ?? [];
  const features = new Map([
    ["transaction.version", 2],
    ["share.version", 0],
    ["group.version", 1],
  ]);
  const written = bootstrapRecords({ metadataVersion: 25, features });
  expect(written.map(encodeRecord)).toEqual(recorded.map(encodeRecord));
});

it("bootstrap records contain min.insync.replicas when eligible leader replicas are enabled", () => {
  const features = new Map([["eligible.leader.replicas.version", 1]]);
  expect(bootstrapRecords({ metadataVersion: 26, features })).toEqual([
    { type: "beginTransaction", version: 0, data: { name: "Bootstrap records" } },
    { type: "featureLevel", version: 0, data: { name: "metadata.version", featureLevel: 26 } },
    {
      type: "featureLevel",
      version: 0,
      data: { name: "eligible.leader.replicas.version", featureLevel: 1 },
    },
    {
      type: "config",
      version: 0,
      data: { resourceType: 4, resourceName: "", name: "min.insync.replicas", value: "1" },
    },
    { type: "endTransaction", version: 0, data: {} },
  ]);
});

it.each([
  ["3.9", 21, "3.9-IV0", {}],
  ["4.0-IV0", 22, "4.0-IV0", { "group.version": 1 }],
  ["4.0", 25, "4.0-IV3", { "group.version": 1, "transaction.version": 2 }],
  [
    "4.1",
    27,
    "4.1-IV1",
    { "eligible.leader.replicas.version": 1, "group.version": 1, "transaction.version": 2 },
  ],
  [
    "4.3",
    30,
    "4.3-IV0",
    {
      "eligible.leader.replicas.version": 1,
      "group.version": 1,
      "share.version": 1,
      "streams.version": 1,
      "transaction.version": 2,
    },
  ],
  [
    "33",
    33,
    "4.4-IV2",
    {
      "eligible.leader.replicas.version": 1,
      "group.version": 1,
      "share.version": 2,
      "streams.version": 1,
      "transaction.version": 2,
    },
  ],
])(
  "formatting with release %s resolves to the feature levels of Kafka's formatter",
  (release, level, name, features) => {
    expect(resolveFormat({ release, hasApacheDefaults: true })).toEqual({
      metadataVersion: level,
      name,
      features,
    });
  },
);

it("formatting without a release resolves to the newest level that all 4.x brokers support", () => {
  expect(resolveFormat({ release: null, features: {} })).toEqual(resolveFormat({ release: "4.0" }));
});

it("formatting with explicit feature levels replaces those of the release", () => {
  const features = { "transaction.version": 0, "eligible.leader.replicas.version": 1 };
  expect(resolveFormat({ release: "4.0", features })).toMatchObject({
    features: { "eligible.leader.replicas.version": 1, "group.version": 1 },
  });
  const level = { "metadata.version": 23, "kraft.version": 1 };
  expect(resolveFormat({ features: level })).toMatchObject({
    metadataVersion: 23,
    features: { "group.version": 1 },
  });
});

const SUPPORTED = `3.9-IV0 (21) to ${newestLevel().name} (${newestLevel().level}) are supported`;

it.each([
  ["3.8", {}, SUPPORTED],
  ["4.9", {}, SUPPORTED],
  ["", {}, SUPPORTED],
  [null, { "metadata.version": 21.5 }, SUPPORTED],
  ["4.0", { "metadata.version": 25 }, "either a release or a level"],
  ["4.0", { "transaction.version": 3 }, "0 to 2 are supported"],
  ["4.0", { "group.version": -1 }, "0 to 1 are supported"],
  ["4.0", { "kraft.version": 0 }, "only 1 is supported"],
  ["4.0", { "no.version": 1 }, "it is unknown; eligible.leader.replicas.version, group.version"],
  [
    "4.0-IV0",
    { "eligible.leader.replicas.version": 1 },
    "it needs metadata.version 4.0-IV1 (23) or newer",
  ],
])(
  "formatting with release %s and %o is refused with a message about the supported levels",
  (release, features, allowed) => {
    const refused = resolveFormat({ release, features: features as Record<string, number> });
    expect(refused).toEqual(
      new Refusal(ErrorCode.INVALID_REQUEST, expect.stringContaining(allowed)),
    );
  },
);

interface Recorded {
  readonly level: string;
  readonly records: readonly NewRecord[];
}

const firstRecords = kafkaFixture<Recorded>("first-records");

it("the recorded bootstrap records cover every supported metadata.version", () => {
  const { MIN_SUPPORTED, MAX_SUPPORTED } = MetadataVersion;
  expect(firstRecords.map(({ level }) => levelOf(level))).toEqual(
    Array.from({ length: MAX_SUPPORTED - MIN_SUPPORTED + 1 }, (_, i) => MIN_SUPPORTED + i),
  );
});

it.each(firstRecords)(
  "bootstrap records of $level equal those of a Kafka controller",
  (recorded) => {
    const { level, records } = recorded;
    const resolved = resolveFormat({ release: level, hasApacheDefaults: true });
    if (resolved instanceof Refusal) throw new Error(resolved.message ?? "");
    const features = new Map(Object.entries(resolved.features));
    expect(bootstrapRecords({ metadataVersion: resolved.metadataVersion, features })).toEqual(
      records,
    );
  },
);

it("bootstrap records take min.insync.replicas from the controller's properties", () => {
  const features = new Map([["eligible.leader.replicas.version", 1]]);
  const records = bootstrapRecords({ metadataVersion: 26, features }, "2");
  expect(records.filter(({ type }) => type === "config")).toMatchObject([{ data: { value: "2" } }]);
});
