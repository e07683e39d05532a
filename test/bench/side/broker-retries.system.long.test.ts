/** The simulated brokers of the benchmarks outlast an election. */

import { expect, onTestFinished, test } from "vitest";
import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { connectActive } from "../../harness/side/kafka-side.ts";
import { startQuorate } from "../../harness/side/quorate-side.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

test("a broker repeats its registration without a leader, and after a lost connection", async () => {
  const side = await startQuorate();
  onTestFinished(() => side.close());
  let attempts = 0;
  const connect = async (): Promise<KafkaClient> => {
    attempts += 1;
    if (attempts === 1) throw new Error("Cannot find the active controller");
    const client = await connectActive(side);
    if (attempts === 2) client.close();
    return client;
  };
  const broker = await SimulatedBroker.start({ clusterId: side.clusterId, connect }, 101);
  await broker.stop();
  expect(broker.epoch).toBeGreaterThan(0n);
}, 300_000);
