/**
 * A controller that meets a record of a newer build says so, repairs nothing, and continues after
 * its update.
 */

import { expect, onTestFinished, test } from "vitest";
import { EXTENSION_RECORDS } from "../../../../src/protocol/extension-record.ts";
import { encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { topicPolicyRecord } from "../../../../src/protocol/records/policies.ts";
import { schema, string } from "../../../../src/protocol/schema/schema.ts";
import { STATE_LAYOUT } from "../../../../src/state/table/rows/layout.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { NO_RETENTION } from "../storage/snapshot-cluster.ts";
import { DivergingCluster } from "../verification/diverging-cluster.ts";

const NEWER_SCHEMA = schema("TopicPolicyRecord", "0-9", "0+", {
  ...topicPolicyRecord.fields,
  owner: string("0+", { tag: 99 }),
});
const REASON = "version 9 of TopicPolicyRecord was written by a newer build";
const REPAIRS = ["state-damaged", "log-damaged", "state-diverged", "record-rejected"];

/** The controllers that run this build. The others know `NEWER_SCHEMA`. */
const outdatedIds = new Set<number>();

function useSchema(isOutdated: boolean): void {
  Object.assign(EXTENSION_RECORDS.topicPolicy, {
    schema: isOutdated ? topicPolicyRecord : NEWER_SCHEMA,
  });
}

class MixedCluster extends DivergingCluster {
  constructor(properties = {}) {
    outdatedIds.clear();
    onTestFinished(() => useSchema(true));
    super({ "quorate.http.authentication.required": "false", ...properties });
  }

  override start(...parameters: Parameters<DivergingCluster["start"]>): void {
    useSchema(outdatedIds.has(parameters[0]));
    super.start(...parameters);
  }

  override deliver(...parameters: Parameters<DivergingCluster["deliver"]>): void {
    useSchema(outdatedIds.has(parameters[0]));
    super.deliver(...parameters);
  }

  /** Restarts a controller with the other build, which has another layout. */
  changeBuild(id: number): void {
    this.kill(id);
    if (!outdatedIds.delete(id)) outdatedIds.add(id);
    expect(new SqlVersionedStore(this.database(id), STATE_LAYOUT + 1).wasOutdated).toBe(true);
    this.start(id);
  }

  /** Returns the offset of the record. */
  appendPolicy(version: number): number {
    const { endOffset, active } = this;
    useSchema(false);
    const data = { name: "p", patternType: "LITERAL", pattern: "t0", action: "warn", owner: "o" };
    const value = encodeRecord({ type: "topicPolicy", version, data });
    this.parts(active).replica.append([{ key: null, value }], this.nowMs);
    this.deliver(active, { kind: "tick" });
    this.run(5000);
    return endOffset;
  }
}

function expectOutdatedFollower(cluster: MixedCluster, place: string): void {
  const { follower, ids } = cluster;
  cluster.run(120_000);
  expect(cluster.status(follower).faults).toMatchObject([
    { name: "build-outdated", detail: `cannot apply ${place}: ${REASON}` },
  ]);
  expect(cluster.verify()).toEqual(ids.map((id) => (id === follower ? "unavailable" : "equal")));
  // The outdated controller still completes a majority.
  const third = (follower % 3) + 1;
  cluster.kill(third);
  cluster.createTopics(1);
  cluster.start(third);
  cluster.changeBuild(follower);
  cluster.run(10_000);
  expect(cluster.faultsOf(follower)).toEqual([]);
  expect(cluster.verify()).toEqual(["equal", "equal", "equal"]);
  expect(cluster.events(...REPAIRS)).toEqual([]);
}

test("a follower keeps replicating after a committed record that it does not know", () => {
  const cluster = new MixedCluster();
  outdatedIds.add(cluster.follower);
  expectOutdatedFollower(cluster, `the batch at offset ${cluster.appendPolicy(9)}`);
});

test.each(["its own", "a fetched"])(
  "a follower keeps %s snapshot with a record that it does not know",
  (origin) => {
    const cluster = new MixedCluster(NO_RETENTION);
    if (origin === "a fetched") cluster.kill(cluster.follower);
    cluster.appendPolicy(9);
    const { endOffset } = cluster.snapshot();
    if (origin === "its own") cluster.snapshotAt(cluster.follower);
    cluster.run(60_000);
    cluster.changeBuild(cluster.follower);
    expectOutdatedFollower(cluster, `snapshot ${endOffset}`);
  },
);

test("an outdated majority drops an uncommitted record that it does not know, and continues", () => {
  const cluster = new MixedCluster();
  for (const id of cluster.ids) if (id !== cluster.active) outdatedIds.add(id);
  const line = `build-outdated: cannot apply the batch at offset ${cluster.appendPolicy(9)}: ${REASON}`;
  expect(cluster.events("build-outdated", ...REPAIRS)).toEqual([line, line]);
  expect(cluster.verify()).toEqual(["equal", "equal", "equal"]);
});

test("a snapshot with an unknown tagged field is not taken for damage after a downgrade", () => {
  const cluster = new MixedCluster();
  cluster.appendPolicy(0);
  for (const id of cluster.ids) cluster.snapshotAt(id);
  for (const id of cluster.ids) cluster.changeBuild(id);
  cluster.run(10_000);
  expect(cluster.verify()).toEqual(["equal", "equal", "equal"]);
  expect(cluster.events("build-outdated", ...REPAIRS)).toEqual([]);
});
