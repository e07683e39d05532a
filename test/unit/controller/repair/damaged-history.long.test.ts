/** Damages each old record of a sole controller in turn, to find reads that would stop it. */

import { expect, test } from "vitest";
import { storeState } from "../../../support/store-state.ts";
import {
  damage,
  EXPIRING,
  FEW_STATES,
  outcome,
  type Properties,
  rowOffsets,
  SNAPSHOTS,
  withHistory,
} from "./damaged-history.ts";

test.each<[string, Properties]>([
  ["keeps its whole log", {}],
  ["takes snapshots and cleans its log", EXPIRING],
  ["keeps only a few old states", FEW_STATES],
])("a controller that %s reports any damaged change at most once, and leads", (_, properties) => {
  const offsets = rowOffsets(withHistory(properties));
  expect(offsets.length).toBeGreaterThanOrEqual(10);
  const failures = offsets.filter((offset) => {
    const brokers = withHistory(properties);
    damage(brokers, offset);
    brokers.cluster.start(1);
    brokers.cluster.run(60_000);
    return outcome(brokers).reports > 1 || !outcome(brokers).isActive;
  });
  expect(failures).toEqual([]);
});

test("a controller reports damage to its older snapshots once, and leads", () => {
  const brokers = withHistory(SNAPSHOTS);
  const sql = brokers.cluster.database(1);
  storeState(sql);
  const { key } = brokers.parts.snapshots.latest!;
  sql.exec("UPDATE raft_snapshot_batch SET bytes = zeroblob(length(bytes)) WHERE key <> ?", key);
  brokers.cluster.start(1);
  brokers.cluster.run(60_000);
  expect(outcome(brokers)).toEqual({ isActive: true, reports: 1 });
});
