/** Levels of metadata.version: names, downgrades that lose metadata, and record versions. */

import { expect, it } from "vitest";
import { RECORDS, type RecordName } from "../../../../src/protocol/metadata-record.ts";
import { FEATURES, KRAFT_FEATURE } from "../../../../src/state/features/features.ts";
import {
  isLevel,
  levelName,
  levelOf,
  losesMetadata,
  MetadataVersion,
  partitionChangeRecordVersion,
  partitionRecordVersion,
  recordVersion,
  registerBrokerRecordVersion,
} from "../../../../src/state/features/metadata-version.ts";
import { kafkaFixture, newestLevel } from "../../../support/kafka-fixtures.ts";
import { recordedBatches } from "../recorded-log.ts";

interface Level {
  readonly level: number;
  readonly name: string;
  readonly metadataChanged: boolean;
  /** The getters of Kafka's class MetadataVersion whose result changes at this level. */
  readonly changes: Readonly<Record<string, number | boolean>>;
}

const LEVELS = kafkaFixture<Level>("levels");
const NEWEST = newestLevel().level;

const NAMES = Object.keys(RECORDS) as (keyof typeof RECORDS)[];

it("metadata.version levels have the names that Kafka gives them", () => {
  expect(LEVELS.map(({ level }) => levelName(level))).toEqual(LEVELS.map(({ name }) => name));
  expect([6, 7, NEWEST, NEWEST + 1].map(isLevel)).toEqual([false, true, true, false]);
});

it("metadata.version downgrades that would lose metadata are recognized", () => {
  for (const { level: from } of LEVELS) {
    for (const { level: to } of LEVELS) {
      const between = LEVELS.filter(({ level }) => level > to && level <= from);
      const loses = between.some(({ metadataChanged }) => metadataChanged);
      expect(losesMetadata(from, to), `${from} to ${to}`).toBe(loses);
    }
  }
  expect(LEVELS.filter(({ level }) => losesMetadata(33, level)).length).toBe(26);
});

it("metadata.version determines the record versions as in Kafka", () => {
  const getters: Record<string, unknown> = {};
  for (const { level, changes } of LEVELS) {
    Object.assign(getters, changes);
    expect(registerBrokerRecordVersion(level)).toBe(getters.registerBrokerRecordVersion);
    expect(partitionRecordVersion(level)).toBe(getters.partitionRecordVersion);
    expect(partitionChangeRecordVersion(level)).toBe(getters.partitionChangeRecordVersion);
    expect(recordVersion("registerController", level)).toBe(
      getters.registerControllerRecordVersion ?? null,
    );
  }
});

it("every ability that Kafka ties to a supported metadata.version begins at the same level", () => {
  const abilities = LEVELS.filter(({ level }) => level > MetadataVersion.MIN_SUPPORTED).flatMap(
    ({ level, changes }) =>
      Object.keys(changes).flatMap((name) => (name.startsWith("is") ? [[name, level]] : [])),
  );
  expect(Object.fromEntries(abilities)).toEqual({
    isElrSupported: MetadataVersion.ELIGIBLE_LEADER_REPLICAS,
    isCordonedLogDirsSupported: MetadataVersion.CORDONED_LOG_DIRS,
    isCidrAclSupported: MetadataVersion.CIDR_ACLS,
    isControllerUnregistrationSupported: MetadataVersion.CONTROLLER_UNREGISTRATION,
  });
});

it("each level of a feature requires the metadata.version that it requires in Kafka", () => {
  const ours = FEATURES.flatMap(({ name, maxVersion, needsMetadataVersion }) =>
    Array.from({ length: maxVersion }, (_, i) => ({
      name,
      level: i + 1,
      dependencies: needsMetadataVersion > 0 ? { "metadata.version": needsMetadataVersion } : {},
    })),
  );
  const levels = kafkaFixture<{ name: string; level: number }>("feature-levels")
    .filter(({ name, level }) => name !== KRAFT_FEATURE && level > 0)
    .sort((a, b) => a.name.localeCompare(b.name));
  expect(ours).toEqual(levels);
});

it("the newest metadata.version writes the newest version of all records but three obsolete ones", () => {
  const newest = NAMES.map((name) => [name, RECORDS[name].schema.maxVersion] as const);
  const past = ["fenceBroker", "unfenceBroker", "zkMigrationState"];
  expect(NAMES.map((name) => [name, recordVersion(name, NEWEST)])).toEqual(
    newest.map(([name, version]) => [name, past.includes(name) ? null : version]),
  );
});

it("metadata.version determines from which level on a record is written", () => {
  const first = (name: RecordName): number | null =>
    LEVELS.find(({ level }) => recordVersion(name, level) !== null)?.level ?? null;
  const later = NAMES.filter((name) => first(name) !== 7);
  expect(Object.fromEntries(later.map((name) => [name, first(name)]))).toEqual({
    fenceBroker: null,
    unfenceBroker: null,
    zkMigrationState: null,
    userScramCredential: 11,
    removeUserScramCredential: 11,
    beginTransaction: 13,
    endTransaction: 13,
    abortTransaction: 13,
    delegationToken: 14,
    removeDelegationToken: 14,
    registerController: 15,
    clearElr: 23,
    unregisterController: 33,
  });
});

it("metadata.version 25 writes the record versions of a recorded controller", () => {
  const records = recordedBatches("metadata.log.jsonl").flatMap((batch) => batch.records);
  const changes = records.filter(({ type }) => type === "brokerRegistrationChange");
  const others = records.filter(({ type }) => type !== "brokerRegistrationChange");
  const written = new Map(others.map(({ type, version }) => [type, version]));
  expect(written.size).toBe(18);
  expect(new Map([...written.keys()].map((type) => [type, recordVersion(type, 25)]))).toEqual(
    written,
  );
  expect(Math.max(...changes.map(({ version }) => version))).toBeLessThanOrEqual(
    recordVersion("brokerRegistrationChange", 25) ?? -1,
  );
});

it("metadata.version levels are found by name, by number, and by release", () => {
  for (let level = 7; level <= NEWEST; level++) {
    expect(levelOf(levelName(level))).toBe(level);
    expect(levelOf(String(level))).toBe(level);
  }
  const releases = [
    "3.3",
    "3.4",
    "3.5",
    "3.6",
    "3.7",
    "3.8",
    "3.9",
    "4.0",
    "4.1",
    "4.2",
    "4.3",
    "4.4",
  ];
  expect(releases.map(levelOf)).toEqual([7, 8, 11, 14, 19, 20, 21, 25, 27, 29, 30, 33]);
  expect(["3.9.2", "4.0.1-rc1"].map(levelOf)).toEqual([21, 25]);
  expect([levelOf("4"), levelOf(String(NEWEST + 1)), levelOf("4.0-")]).toEqual([null, null, null]);
});
