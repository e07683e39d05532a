/**
 * The clients and checks of the linearizable workload, while bits flip in the live data of one
 * controller at a time.
 */

import { KEPT_PREFIX } from "../checks/topic-violations.ts";
import { HttpClient } from "../clients/http-client.ts";
import { Records } from "../clients/records.ts";
import { TopicClient } from "../clients/topic-client.ts";
import { DamageFault } from "../damage/damage-fault.ts";
import { Detections } from "../damage/detections.ts";
import { WRITE_AHEAD_LOG } from "../damage/flips.ts";
import { LiveData } from "../damage/live-data.ts";
import type { Fault, FaultContext } from "../driver/faults.ts";
import type { Run } from "../driver/run.ts";
import type { WorkloadPlan } from "../driver/run-workload.ts";
import { topicClients } from "./linearizable.ts";

/** Few topics are kept, because each makes all later repairs and scrubs longer. */
const PAUSES_MS = { contend: 200, create: 4000, read: 100 };
const FILLING_CLIENT = { number: 100, patienceMs: 15_000, retries: true };
/** Its rows need overflow pages. */
const LARGE_TOPIC = { name: `${KEPT_PREFIX}large`, partitions: 130 };
/** So many records make every controller write its state table and a snapshot. */
const FILLER_PARTITIONS = 1100;
/**
 * Short retention keeps the time for a repair and a scrub constant, and makes the controllers
 * delete rows.
 */
const PROPERTIES = {
  "broker.session.timeout.ms": "600000",
  "metadata.log.max.record.bytes.between.snapshots": "32768",
  "metadata.max.retention.bytes": "400000",
  "quorate.history.records": "2000",
  "quorate.cleaning.interval.ms": "2000",
};
/** The weights of the targets with many bytes. All other tables and indexes take turns. */
const LARGE_TARGETS = { state: 6, raft_batch: 4, raft_snapshot_batch: 2, [WRITE_AHEAD_LOG]: 3 };
const SMALL_TARGETS_WEIGHT = 5;
const MAX_ATTEMPTS = 20;

export function damageWorkload(): WorkloadPlan {
  return {
    quorum: { properties: PROPERTIES },
    create(run) {
      const detections = new Detections(run.findings);
      run.monitorOutput((id, line) => detections.onLine(id, line));
      const records = new Records(run);
      const clients = topicClients(records, PAUSES_MS);
      const topics = new TopicClient(new HttpClient(records, FILLING_CLIENT));
      let fillers = 0;
      const fill = async (): Promise<void> => {
        const name = `filler-${fillers++}`;
        await topics.overHttp({ kind: "create", name, partitions: FILLER_PARTITIONS }, true);
        await topics.overHttp({ kind: "delete", name }, true);
      };
      const flip = async (nextTarget: () => string, context: FaultContext): Promise<void> => {
        for (let left = MAX_ATTEMPTS; left > 0; left--) {
          const damage = new DamageFault(run, context, detections);
          if (await damage.inject(nextTarget(), LARGE_TOPIC.name)) return;
          await fill();
        }
        throw new Error("the target has no data");
      };
      const fault = (weight: number, nextTarget: () => string): Fault => {
        return { weight, inject: (context) => flip(nextTarget, context) };
      };
      const large = Object.entries(LARGE_TARGETS).map(([name, weight]) => [
        name,
        fault(weight, () => name),
      ]);
      let small: string[] = [];
      let turn = 0;
      return {
        ...clients,
        faults: {
          ...Object.fromEntries(large),
          "small table": fault(SMALL_TARGETS_WEIGHT, () => small[turn++ % small.length]!),
        },
        async start() {
          await topics.overHttp({ kind: "create", ...LARGE_TOPIC }, true);
          await fill();
          small = await smallTargets(run);
          await clients.start();
        },
      };
    },
  };
}

/** From the schema, so that a new table is a target too. */
async function smallTargets({ quorate, signals }: Run): Promise<string[]> {
  const first = quorate.controller(1);
  await signals.kill(first);
  const roots = new LiveData(quorate.databaseOf(1)).roots();
  await signals.restart(first);
  return [...roots.keys()].filter((name) => !(name in LARGE_TARGETS));
}
