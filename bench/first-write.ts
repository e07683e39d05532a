/** Measures how long writes are unavailable: sends requests to all reachable controllers until a topic is created. */

import { KafkaClient } from "../cli/demo/kafka-client.ts";
import { REPLICATION_FACTOR } from "../harness/side/cluster.ts";
import type { Member } from "../harness/side/kafka-side.ts";
import { waitMs } from "../harness/wait.ts";

const GIVE_UP_MS = 300_000;
const PAUSE_MS = 5;
/** A stopped controller never responds. */
const ANSWER_TIMEOUT_MS = 300_000;
const TOPIC_EXISTS = 36;

/** Ms from `startMs` until a member has created the topic. */
export async function msUntilFirstWrite(
  members: readonly Member[],
  name: string,
  startMs: number,
): Promise<number> {
  const asking = new AbortController();
  try {
    return await Promise.race(
      members.map((member) => askUntilCreated(member, name, startMs, asking.signal)),
    );
  } finally {
    asking.abort();
  }
}

async function askUntilCreated(
  { port }: Member,
  name: string,
  startMs: number,
  signal: AbortSignal,
): Promise<number> {
  let client: KafkaClient | null = null;
  signal.addEventListener("abort", () => client?.close());
  while (!signal.aborted) {
    if (performance.now() - startMs > GIVE_UP_MS) throw new Error("no controller accepts a write");
    try {
      client ??= await KafkaClient.open(port);
      // Connected after the end of the measurement.
      if (signal.aborted) client.close();
      const { topics } = await client.call("createTopics", {
        topics: [{ name, numPartitions: 1, replicationFactor: REPLICATION_FACTOR }],
        timeoutMs: ANSWER_TIMEOUT_MS,
      });
      const errorCode = topics[0]?.errorCode;
      // Created by a request whose response was lost, or by another member at the same time.
      if (errorCode === 0 || errorCode === TOPIC_EXISTS) return performance.now() - startMs;
    } catch {
      client?.close();
      client = null;
    }
    await waitMs(PAUSE_MS);
  }
  return Number.POSITIVE_INFINITY;
}
