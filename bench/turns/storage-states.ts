/** The background work of every controller: snapshots, cleaning and rebuilds. */

import type { Scenario } from "./state.ts";

const WRITTEN = "a snapshot is written";
const CLEANED = "the log and the history before a snapshot are deleted";
const REBUILT = "the state is rebuilt from a snapshot";

/** Snapshots are only written on request, and everything before one is deleted soon. */
export const CLEANING_PROPERTIES = {
  "metadata.log.max.record.bytes.between.snapshots": "1000000000",
  "metadata.max.retention.bytes": "0",
  "quorate.history.records": "0",
  "quorate.cleaning.interval.ms": "2000",
};

export const STORAGE_STATES: readonly Scenario[] = [
  {
    states: [WRITTEN, CLEANED, REBUILT],
    run(clusters, onMeasured) {
      const cluster = clusters.copyOf(
        { brokers: 3, elr: true, properties: CLEANING_PROPERTIES },
        false,
      );
      try {
        onMeasured(
          WRITTEN,
          cluster.measure(() => cluster.snapshot()),
        );
        const cleaning = cluster.measure(() => cluster.run(7000, [1, 2, 3]));
        if (cluster.parts.log.startOffset === 0) throw new Error("the log was not cleaned");
        onMeasured(CLEANED, cleaning);
        onMeasured(
          REBUILT,
          cluster.measure(() => cluster.upgrade()),
        );
      } finally {
        cluster.close();
      }
    },
  },
];
