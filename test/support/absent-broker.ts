/**
 * A registered broker without a process. A test gives it all replicas, so that a real broker need
 * not create thousands of logs. The controllers need a session timeout that outlasts the test.
 */

import { expect } from "vitest";
import type { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { Prng } from "../../src/base/prng.ts";
import { randomUuid } from "../../src/base/uuid.ts";

export const ABSENT_BROKER = 99;
const FEATURES = ["metadata", "kraft", "group", "transaction", "share", "streams"];
const SECURITY_PROTOCOLS = { PLAINTEXT: 0, SASL_PLAINTEXT: 2 };

/** Registers and unfences the broker. Clients may connect to `port`, so pass a real broker's. */
export async function joinAbsentBroker(
  controller: KafkaClient,
  clusterId: string,
  { name, port }: { readonly name: keyof typeof SECURITY_PROTOCOLS; readonly port: number },
): Promise<void> {
  const prng = Prng.fromNumber(1);
  const { brokerEpoch } = await controller.call("brokerRegistration", {
    brokerId: ABSENT_BROKER,
    clusterId,
    incarnationId: randomUuid(prng),
    listeners: [{ name, host: "127.0.0.1", port, securityProtocol: SECURITY_PROTOCOLS[name] }],
    features: [...FEATURES, "eligible.leader.replicas"].map((feature) => ({
      name: `${feature}.version`,
      minSupportedVersion: 0,
      maxSupportedVersion: 99,
    })),
    logDirs: [randomUuid(prng)],
  });
  const heartbeat = { brokerId: ABSENT_BROKER, brokerEpoch, currentMetadataOffset: brokerEpoch };
  expect(await controller.call("brokerHeartbeat", heartbeat)).toMatchObject({
    errorCode: 0,
    isFenced: false,
  });
}

/** Creates topics with one replica on the absent broker. */
export async function createAbsentTopics(
  controller: KafkaClient,
  names: readonly string[],
): Promise<void> {
  const assignments = [{ partitionIndex: 0, brokerIds: [ABSENT_BROKER] }];
  for (let start = 0; start < names.length; start += 2500) {
    const topics = names
      .slice(start, start + 2500)
      .map((name) => ({ name, numPartitions: -1, replicationFactor: -1, assignments }));
    const response = await controller.call("createTopics", { topics, timeoutMs: 600_000 });
    expect(response.topics.find(({ errorCode }) => errorCode !== 0)).toBeUndefined();
  }
}
