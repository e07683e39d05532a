/**
 * A sole controller has no other voter to repair its log from. It must still lead if the damaged
 * records are old ones that it can do without.
 */

import { describe, expect, test } from "vitest";
import { damageRow } from "../../../support/damage-row.ts";
import { MonitoredBrokers } from "../active/monitored-brokers.ts";
import {
  damage,
  EXPIRING,
  FEW_STATES,
  NO_SCRUB,
  outcome,
  restart,
  rowOffsets,
  SNAPSHOTS,
  withHistory,
} from "./damaged-history.ts";

const UNDISTURBED = { isActive: true, reports: 0 };

test("the scrub still reports a damaged fencing", () => {
  const brokers = new MonitoredBrokers();
  brokers.createTopic("lonely", [[101]]);
  brokers.running.delete(101);
  brokers.pass(11_000);
  const { endOffset } = brokers.parts.log;
  brokers.createTopic("later", [[103]]);
  damage(brokers, endOffset - 1);
  brokers.restartController();
  expect(outcome(brokers)).toEqual(UNDISTURBED);
  brokers.cluster.run(30_000);
  expect(outcome(brokers)).toEqual({ isActive: true, reports: 1 });
});

describe("a controller does without a damaged batch", () => {
  test("when it looks for the age of a fencing that a snapshot has replaced", () => {
    const brokers = withHistory({ ...EXPIRING, ...NO_SCRUB });
    brokers.pass(10_000);
    damage(brokers, brokers.parts.log.startOffset);
    restart(brokers);
    expect(outcome(brokers)).toEqual(UNDISTURBED);
  });

  test("when it looks for the last change before its start", () => {
    const brokers = withHistory({ ...SNAPSHOTS, ...NO_SCRUB });
    brokers.createTopic("last", [[103]]);
    const { endOffset } = brokers.parts.log;
    damage(brokers, endOffset - 1);
    brokers.cluster.start(1);
    const metrics = brokers.cluster.api(1, { kind: "metrics", sender: null });
    brokers.cluster.run(20_000);
    expect([metrics.kind, outcome(brokers)]).toEqual(["metrics", UNDISTURBED]);
    expect(brokers.parts.snapshots.latest?.endOffset).toBeGreaterThan(endOffset);
  });

  test("when it looks for the age of a log without snapshots", () => {
    const brokers = withHistory(NO_SCRUB);
    // A start searches this batch for the voters, unless a later one has them.
    brokers.cluster.start(1);
    damageRow(brokers.cluster.database(1), 0);
    brokers.cluster.run(10_000);
    expect(outcome(brokers)).toEqual(UNDISTURBED);
  });

  test("when it prunes old states, and prunes them once the limit has passed that batch", () => {
    const brokers = withHistory({ ...FEW_STATES, ...NO_SCRUB });
    const { endOffset } = brokers.parts.log;
    damage(brokers, endOffset - 1);
    restart(brokers);
    for (let i = 0; i < 5; i++) {
      brokers.createTopic(`later-${i}`, [[103]]);
      brokers.pass(1000);
    }
    expect(outcome(brokers)).toEqual(UNDISTURBED);
    expect(brokers.parts.state.oldestOffset).toBeGreaterThan(endOffset);
  });

  test("when it tells how far its history reaches", () => {
    const brokers = withHistory({ ...FEW_STATES, ...NO_SCRUB });
    damage(brokers, brokers.parts.state.oldestOffset);
    brokers.cluster.start(1);
    const reach = brokers.parts.storageTasks.historyReach(brokers.cluster.nowMs);
    expect(reach).toEqual({ startMs: null, shortenedBy: null });
  });

  test("when it lists its elections", () => {
    const brokers = withHistory({ ...SNAPSHOTS, ...NO_SCRUB });
    const [, second] = rowOffsets(brokers, { isControl: true });
    damage(brokers, 0);
    restart(brokers);
    const reply = brokers.cluster.api(1, { kind: "read", sender: null, read: { what: "quorum" } });
    expect(JSON.stringify(reply)).toContain(`"elections":{"count":2,`);
    expect(JSON.stringify(reply)).toContain(`"offset":${second},`);
    expect(outcome(brokers)).toEqual(UNDISTURBED);
  });

  test("when it would write a deleted snapshot again", () => {
    const brokers = withHistory({ ...SNAPSHOTS, ...NO_SCRUB });
    const [first] = brokers.parts.snapshots.live;
    damage(brokers, first!.endOffset - 1);
    restart(brokers);
    const { generator } = brokers.parts.storageTasks;
    generator.rewrite(first!);
    expect(generator.pinnedOffset).toBe(Number.POSITIVE_INFINITY);
  });

  test("when it chooses the snapshots to delete for their size", () => {
    const properties = { ...EXPIRING, ...NO_SCRUB };
    const brokers = withHistory(properties);
    brokers.createTopic("large", Array(400).fill([103]));
    // Only after a long quiet time does the choice depend on the first record of the log.
    brokers.pass(100_000);
    for (const name of ["x", "y", "z"]) {
      brokers.createTopic(name, [[103]]);
      brokers.pass(8500);
    }
    const { startOffset } = brokers.parts.log;
    const limit = Math.round(2.5 * brokers.parts.snapshots.latest!.sizeBytes);
    damage(brokers, startOffset);
    brokers.cluster.start(1, { ...properties, "metadata.max.retention.bytes": `${limit}` });
    brokers.cluster.run(4000);
    expect(outcome(brokers)).toEqual(UNDISTURBED);
    const { live } = brokers.parts.snapshots;
    expect([live.length, live[0]?.endOffset]).toEqual([2, startOffset]);
  });
});
