/** The notes in a cluster's record, and the properties that a recovery takes from its sources. */

import { expect, test } from "vitest";
import { propertiesOf } from "../../../../host/restore/source-properties.ts";
import type { MetadataCopy } from "../../../../host/restore/sources/metadata-copy.ts";
import { parseSettings } from "../../../../src/controller/config/kept-properties.ts";
import type { ClusterRecord } from "../../../../workers/bindings/cluster-record.ts";
import {
  changeProperties,
  keptByRecord,
  ownProperties,
  withNotes,
} from "../../../../workers/bindings/kept-values.ts";
import { decideChange } from "../../../../workers/gateway/registry/decide-change.ts";
import { registered } from "./records.ts";

const NAME = "default.replication.factor";
/** As an earlier release has stored a value of its deployment. */
const NOTED: ClusterRecord = {
  ...registered("a"),
  version: 1000,
  properties: { [NAME]: "2" },
  kept: { [NAME]: { value: "2", namedMs: 1000 } },
};

test("a noted value is imported, and is not one of the cluster's own properties", () => {
  expect([keptByRecord(NOTED).imported, ownProperties(NOTED)]).toEqual([{ [NAME]: "2" }, {}]);
});

test("a controller's older note does not undo a removal, even if the clock has gone back", () => {
  const removed = withNotes(changeProperties(NOTED, { [NAME]: null }, 5), NOTED.kept);
  expect(keptByRecord(removed)).toEqual({ imported: {}, removals: { [NAME]: 1001 } });
});

test("a cluster's own value stays its own, even if it equals a controller's note", () => {
  const own = withNotes(changeProperties(NOTED, { [NAME]: "2" }, 2000), NOTED.kept);
  expect([ownProperties(own), own.kept]).toEqual([{ [NAME]: "2" }, {}]);
});

test("a restore replaces the values of an earlier attempt, but none that were named", () => {
  const restore = (record: ClusterRecord, properties: Record<string, string>) => {
    const scope = { env: {}, name: "a", nowMs: 2000, newKey: "" };
    const change = { kind: "restore", key: record.key, properties } as const;
    return decideChange({ ...record, isUnformatted: true }, change, scope) as ClusterRecord;
  };
  const first = restore(NOTED, { "allow.everyone.if.no.acl.found": "true" });
  const second = restore(first, { [NAME]: "3", "delete.topic.enable": "false", other: "1" });
  expect(keptByRecord(withNotes(second, first.kept)).imported).toEqual({
    [NAME]: "2",
    "delete.topic.enable": "false",
  });
});

const copy = (endOffset: number, value?: string, more = {}) =>
  ({
    end: { endOffset, epoch: 1 },
    properties: value && { [NAME]: value },
    ...more,
  }) as unknown as MetadataCopy;

test("without a record, a recovery takes the properties of the newest copy that has any", () => {
  const stopped = [copy(5, "2", { backupMs: 1 }), copy(5, "3", { backupMs: 2 }), copy(4, "4")];
  expect(propertiesOf({}, copy(9), stopped)).toEqual({ [NAME]: "3" });
  const running = copy(1, "5", { isRunning: true });
  expect(propertiesOf({}, copy(9), [...stopped, running])).toEqual({ [NAME]: "5" });
});

test("the record of a broker's log overrides an older backup, but not a copy that is as new", () => {
  expect(propertiesOf({ [NAME]: "3" }, copy(9), [copy(5, "2")])).toEqual({ [NAME]: "3" });
  expect(propertiesOf({ [NAME]: "3" }, copy(9), [copy(9, "2")])).toEqual({ [NAME]: "2" });
});

test("min.insync.replicas is not kept, even if a record or a backup has stored it", () => {
  const kept = { ...NOTED.kept, "min.insync.replicas": { value: "3", namedMs: 1 } };
  expect(keptByRecord({ kept }).imported).toEqual({ [NAME]: "2" });
  expect(parseSettings(["min.insync.replicas=3", `${NAME}=2`])).toEqual({ [NAME]: "2" });
});
