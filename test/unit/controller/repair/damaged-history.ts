/** A sole controller with some history, and ways to damage it. */

import { damageRow } from "../../../support/damage-row.ts";
import { storeState } from "../../../support/store-state.ts";
import { MonitoredBrokers } from "../active/monitored-brokers.ts";

export type Properties = Readonly<Record<string, string>>;

const CLEANING = { "quorate.cleaning.interval.ms": "100" };
export const SNAPSHOTS = { ...CLEANING, "metadata.log.max.snapshot.interval.ms": "8000" };
export const EXPIRING = { ...SNAPSHOTS, "metadata.max.retention.ms": "30000" };
export const FEW_STATES = { ...CLEANING, "quorate.history.records": "10" };
/** The scrub would find the damage too, and restart the controller once. */
export const NO_SCRUB = { "quorate.verify.interval.ms": "0" };

/** The log has a fencing that left a partition offline, two elections, and changes in between. */
export function withHistory(properties: Properties): MonitoredBrokers {
  const brokers = new MonitoredBrokers({ properties });
  const change = (name: string): void => {
    brokers.createTopic(name, [[103]]);
    brokers.pass(3000);
  };
  brokers.createTopic("lonely", [[101]]);
  brokers.running.delete(101);
  brokers.pass(11_000);
  for (const name of ["a", "b", "c", "d"]) change(name);
  restart(brokers);
  for (const name of ["e", "f", "g", "h"]) change(name);
  return brokers;
}

export function restart(brokers: MonitoredBrokers): void {
  brokers.restartController();
  for (const id of [102, 103]) brokers.connect(id);
  brokers.pass(1000);
}

/** The first offsets of the log's rows that have, or do not have, control records. */
export function rowOffsets({ cluster }: MonitoredBrokers, { isControl = false } = {}): number[] {
  return cluster
    .database(1)
    .all("SELECT base_offset FROM raft_batch WHERE control = ? ORDER BY 1", Number(isControl))
    .map((row) => Number(row.base_offset));
}

/**
 * Damages the row with this offset, after the state has stored everything that it needs from it.
 */
export function damage(brokers: MonitoredBrokers, offset: number): void {
  const sql = brokers.cluster.database(1);
  const [row] = sql.all(
    "SELECT max(base_offset) AS base FROM raft_batch WHERE base_offset <= ?",
    offset,
  );
  storeState(sql);
  damageRow(sql, Number(row!.base));
}

/** Each report of damage has restarted the controller. */
export function outcome({ cluster, parts }: MonitoredBrokers) {
  const reports = cluster.logged.filter(({ event }) => event === "log-damaged").length;
  return { isActive: parts.leadership.isActive, reports };
}
