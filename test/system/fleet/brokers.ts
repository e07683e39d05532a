/** Broker sessions with the default timeouts. They end with the test. */

import { onTestFinished } from "vitest";
import {
  BrokerSession,
  QuorateClient,
  type QuorateClientOptions,
} from "../../../client/quorate-client.ts";

export type RunningBroker = Awaited<ReturnType<typeof startBroker>>;

/** A broker that starts again gets the `disk` of its previous process. */
export async function startBroker(
  brokerId: number,
  connection: QuorateClientOptions,
  disk: { text: string | null } = { text: null },
) {
  const errors: unknown[] = [];
  const session = new BrokerSession(new QuorateClient(connection), {
    brokerId,
    listeners: [{ name: "HTTP", host: "localhost", port: 9000 + brokerId }],
    store: { read: () => disk.text, write: (text) => void Object.assign(disk, { text }) },
    onReplica: () => undefined,
    onRemoved: () => undefined,
    onError: (error) => void errors.push(error),
  });
  const shutDown = () => session.shutDown(() => undefined);
  onTestFinished(shutDown);
  await session.start();
  return {
    session,
    disk,
    errors,
    shutDown,
    /** The number of partitions of the topic that the broker knows to lead. */
    ledCount: (topic: string) =>
      session.replicas().filter((one) => one.topicName === topic && one.isLeader).length,
  };
}

export function startBrokers(connection: QuorateClientOptions): Promise<RunningBroker[]> {
  return Promise.all([101, 102, 103].map((id) => startBroker(id, connection)));
}
