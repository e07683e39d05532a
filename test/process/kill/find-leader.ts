/** Finds the leader over the Kafka protocol. Dead and frozen processes do not respond. */

import { KafkaClient } from "../../../cli/demo/kafka-client.ts";
import type { ControllerProcess } from "../../../cli/hosts/processes.ts";
import { METADATA_TOPIC } from "../../../src/base/metadata-topic.ts";
import { realTimers, withDeadline } from "../../../workers/gateway/http/timers.ts";

const ANSWER_MS = 400;
const PAUSE_MS = 5;

/** The epoch that a controller claims to lead, or null. */
async function claimedEpoch({ pid, kafkaPort }: ControllerProcess): Promise<number | null> {
  if (pid === null) return null;
  const client = await KafkaClient.open(kafkaPort).catch(() => null);
  if (client === null) return null;
  try {
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
    const asked = client.call("describeQuorum", { topics });
    const partition = (await withDeadline(realTimers, ANSWER_MS, asked)).topics[0]?.partitions[0];
    return partition?.errorCode === 0 ? partition.leaderEpoch : null;
  } catch {
    return null;
  } finally {
    client.close();
  }
}

/** The first controller that claims to lead; it may be a deposed one. Null when there is none. */
export async function anyLeader(
  controllers: readonly ControllerProcess[],
): Promise<ControllerProcess | null> {
  const claims = controllers.map(async (controller) => {
    if ((await claimedEpoch(controller)) === null) throw new Error("does not lead");
    return controller;
  });
  return Promise.any(claims).catch(() => null);
}

/** The leader of the highest epoch; repeats the requests until there is one. */
export async function newestLeader(
  controllers: readonly ControllerProcess[],
  deadlineMs: number,
): Promise<ControllerProcess> {
  for (;;) {
    const epochs = await Promise.all(controllers.map(claimedEpoch));
    const newest = Math.max(...epochs.map((epoch) => epoch ?? -1));
    const leader = controllers[epochs.indexOf(newest)];
    if (leader !== undefined) return leader;
    if (performance.now() > deadlineMs) throw new Error("there is no leader");
    await pause(PAUSE_MS);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
