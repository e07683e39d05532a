/** The metrics of snapshots, cleaning and rebuilds. */

import type { StorageFacts } from "../../../src/controller/call-data/snapshots.ts";
import { type ControllerFamily, gauge } from "./controller-family.ts";

const EMITTER = "kafka_server_snapshotemitter";

function ofStorage(
  name: string,
  help: string,
  read: (storage: StorageFacts, nowMs: number) => number,
): ControllerFamily {
  return gauge(name, help, ({ storage, nowMs }) => storage && read(storage, nowMs));
}

export const STORAGE_FAMILIES: readonly ControllerFamily[] = [
  ofStorage(
    `${EMITTER}_latestsnapshotgeneratedbytes`,
    "The size of the latest snapshot; 0 without one.",
    ({ snapshots }) => snapshots.at(-1)?.sizeBytes ?? 0,
  ),
  ofStorage(
    `${EMITTER}_latestsnapshotgeneratedagems`,
    "The age of the latest snapshot in ms; 0 without one.",
    ({ snapshots }, nowMs) => nowMs - (snapshots.at(-1)?.createdMs ?? nowMs),
  ),
  ofStorage("quorate_snapshots_bytes", "The size of all snapshots.", ({ snapshots }) =>
    snapshots.reduce(
      (sum, { sizeBytes, deletion }) => sum + (deletion === null ? sizeBytes : 0),
      0,
    ),
  ),
  ofStorage("quorate_log_bytes", "The size of the log.", ({ logBytes }) => logBytes),
  ofStorage(
    "quorate_log_start_offset",
    "The first offset of the log.",
    ({ logStartOffset }) => logStartOffset,
  ),
  ofStorage(
    "quorate_state_rebuilding",
    "1 while the controller rebuilds its state from a snapshot and the log. If access tokens are required, it reports only its faults during that time.",
    ({ isRebuilding }) => Number(isRebuilding),
  ),
  ofStorage(
    "quorate_brokers_ahead",
    "Brokers that have newer metadata than the quorum, for example after a restore. They receive no updates.",
    ({ brokersAhead }) => brokersAhead.length,
  ),
];
