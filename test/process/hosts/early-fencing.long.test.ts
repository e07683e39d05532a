/** Each host on machines tells its controller that a broker has closed its connections. */

import { expect, onTestFinished, test } from "vitest";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

const properties = { "broker.session.timeout.ms": "3600000" };

test.each([
  ["quorate start", () => Quorate.startInOneProcess({ properties })],
  ["quorate controller", () => Quorate.start({ properties })],
])(
  "under %s a broker that has closed its connections is fenced within its session, and its next process registers",
  async (_, start) => {
    const quorate = await start();
    onTestFinished(() => quorate.close());
    const metrics = async () => (await fetch(`${quorate.controller(1).baseUrl}/metrics`)).text();
    const broker = await SimulatedBroker.start(quorate, 101, { intervalMs: 50 });
    const fetches = await quorate.connect();
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [{ partition: 0 }] }];
    const request = { replicaState: { replicaId: 101 }, topics };
    const timer = setInterval(() => fetches.call("fetch", request).catch(() => null), 100);
    onTestFinished(() => clearInterval(timer));
    const eventually = { timeout: 60_000, interval: 250 };
    await expect.poll(metrics, eventually).toMatch(/^quorate_brokers_watched\{.*\} 1$/m);

    await broker.stop();
    fetches.close();
    await expect
      .poll(metrics, eventually)
      .toMatch(/^quorate_broker_fencings_total\{.*cause="connections-closed"\} 1$/m);
    await (await SimulatedBroker.start(quorate, 101)).stop();
  },
);
