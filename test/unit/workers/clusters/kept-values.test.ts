/** How the registry and the controllers agree on the values that a cluster keeps. */

import { expect, test } from "vitest";
import { propertiesOf } from "../../../../host/restore/source-properties.ts";
import type { MetadataCopy } from "../../../../host/restore/sources/metadata-copy.ts";
import {
  keptWarnings,
  parseSettings,
  withKeptValues,
} from "../../../../src/controller/config/kept-properties.ts";
import type { KeptValues } from "../../../../workers/bindings/cluster-record.ts";
import {
  changeProperties,
  effectiveProperties,
  keepNamed,
  keepNewer,
  keepRestored,
} from "../../../../workers/bindings/kept-values.ts";
import { PROTECTIONS } from "../../../support/kept-cluster.ts";

const NAME = "default.replication.factor";
const EMPTY: { properties: Record<string, string>; kept: KeptValues } = {
  properties: {},
  kept: {},
};
const naming = (value: string) => ({ CONTROLLER_PROPERTIES: { [NAME]: value } });
const keptValue = (record: typeof EMPTY) => effectiveProperties(record, {})[NAME];

test("the later value wins on both sides, even if the clock has gone back", () => {
  const first = keepNamed(EMPTY, naming("2"), 1000);
  const second = keepNamed(first, naming("3"), 5);
  expect([keepNewer(first, second.kept), keepNewer(second, first.kept)]).toEqual([second, second]);
  expect(keptValue(second)).toBe("3");
});

test("a controller that missed a removal does not bring the value back", () => {
  const stale = keepNamed(EMPTY, naming("2"), 1000);
  expect(keptValue(keepNewer(changeProperties(stale, { [NAME]: null }, 2000), stale.kept))).toBe(
    undefined,
  );
});

test("a cluster's own value overrides the deployment, even if it equals the kept value", () => {
  const stale = keepNamed(EMPTY, naming("2"), 1000);
  const own = keepNewer(changeProperties(stale, { [NAME]: "2" }, 2000), stale.kept);
  const later = keepNamed(own, naming("3"), 3000);
  expect(effectiveProperties(later, naming("3"))).toEqual({ [NAME]: "2" });
});

test("a restore replaces the values of an earlier attempt, but none that were named", () => {
  const named = keepNamed(EMPTY, naming("3"), 1000);
  const first = keepRestored(named, { "allow.everyone.if.no.acl.found": "true" });
  const second = keepRestored(first, { [NAME]: "2", "delete.topic.enable": "false", other: "1" });
  expect(effectiveProperties(keepNewer(second, first.kept), {})).toEqual({
    [NAME]: "3",
    "delete.topic.enable": "false",
  });
});

test("a default is not copied to where it would override the release's deployment", () => {
  const CONTROLLER_PROPERTIES = { "authorizer.class.name": "", [NAME]: "2" };
  expect(keepNamed(EMPTY, { CONTROLLER_PROPERTIES }, 1).properties).toEqual({ [NAME]: "2" });
});

test("access for everyone causes a warning only while nobody names it", () => {
  const open = { "allow.everyone.if.no.acl.found": "true" };
  const warnings = (named: object) =>
    keptWarnings(withKeptValues({ ...PROTECTIONS, ...named }, open));
  expect([warnings({}).length, warnings(open).length]).toEqual([1, 0]);
});

test("a recovery takes the properties of the newest copy that has any", () => {
  const copy = (endOffset: number, value?: string, more = {}) =>
    ({
      end: { endOffset, epoch: 1 },
      properties: value && { [NAME]: value },
      ...more,
    }) as unknown as MetadataCopy;
  const stopped = [
    copy(9),
    copy(5, "2", { backupMs: 1 }),
    copy(5, "3", { backupMs: 2 }),
    copy(4, "4"),
  ];
  expect(propertiesOf(stopped)).toEqual({ [NAME]: "3" });
  expect(propertiesOf([...stopped, copy(1, "5", { isRunning: true })])).toEqual({ [NAME]: "5" });
});

test("min.insync.replicas is not kept, even if a record or a backup has stored it", () => {
  const minIsr = { "min.insync.replicas": "3" };
  expect(keepNamed(EMPTY, { CONTROLLER_PROPERTIES: minIsr }, 1)).toBe(EMPTY);
  const stored = {
    properties: { ...minIsr, [NAME]: "2" },
    kept: { "min.insync.replicas": { value: "3", namedMs: 1 }, [NAME]: { value: "2", namedMs: 1 } },
  };
  for (const record of [stored, keepNewer(stored, stored.kept)])
    expect(effectiveProperties(record, {})).toEqual({ [NAME]: "2" });
  expect(effectiveProperties(changeProperties(stored, minIsr, 2), {})).toEqual(stored.properties);
  expect(parseSettings(["min.insync.replicas=3", `${NAME}=2`])).toEqual({ [NAME]: "2" });
});
