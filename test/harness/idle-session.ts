/** A `BrokerSession` without data. */

import {
  BrokerSession,
  type BrokerSessionOptions,
  type QuorateClient,
} from "../../client/quorate-client.ts";

/** Resolves when the broker is unfenced. */
export async function startIdleSession(
  client: QuorateClient,
  options: Pick<BrokerSessionOptions, "brokerId" | "signal" | "onError" | "heartbeatIntervalMs">,
): Promise<BrokerSession> {
  const session = new BrokerSession(client, {
    listeners: [{ name: "PLAINTEXT", host: "localhost", port: 9092 }],
    store: { read: () => null, write: () => undefined },
    onReplica: () => undefined,
    onRemoved: () => undefined,
    ...options,
  });
  await session.start();
  return session;
}
