/**
 * Each host and the bridge check the listeners of brokers, so that a controller fences one that has
 * crashed, and no other.
 */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { openListener } from "../../harness/network/open-listener.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { quorate, runUntil, startArguments } from "../../support/command.ts";

const SESSION = "broker.session.timeout.ms";
const HOUR_MS = "3600000";
const EVENTUALLY = { timeout: 60_000, interval: 100 };

async function inOneProcess(isBridged: boolean) {
  const { args, url, kafkaPort } = await startArguments(`--property=${SESSION}=${HOUR_MS}`);
  await runUntil(args, "Ctrl-C");
  const client = new QuorateClient({ url });
  const bridgePorts = await freePorts(3);
  const ports = new Map(bridgePorts.map((port, index) => [index + 1, port]));
  onTestFinished((await startBridge({ url, ports, print: () => undefined })).close);
  const connect = async () => {
    const index = (await client.quorum.get()).value.leader_id - 1;
    return KafkaClient.open(isBridged ? bridgePorts[index]! : kafkaPort + index);
  };
  return { url, home: { clusterId: await client.cluster.id(), connect } };
}

async function onMachines() {
  const home = await Quorate.start({ properties: { [SESSION]: HOUR_MS } });
  onTestFinished(() => home.close());
  return { url: home.controller(1).baseUrl, home };
}

test.each([
  ["under quorate start", () => inOneProcess(false)],
  ["behind a bridge", () => inOneProcess(true)],
  ["under quorate controller", onMachines],
])(
  "%s a broker is fenced within its session only if its listener has closed, and doctor names one that cannot be checked",
  async (_, start) => {
    const { url, home } = await start();
    const client = new QuorateClient({ url });
    const [listener, rejecting] = [await openListener(), await openListener()];
    rejecting.close();
    const broker = await SimulatedBroker.start(home, 101, { intervalMs: 50, port: listener.port });
    const other = await SimulatedBroker.start(home, 102, { intervalMs: 50, port: rejecting.port });
    onTestFinished(() => other.stop());
    const list = () => client.brokers.list({ includeHeartbeatAge: true }).all();
    const checks = async () => (await list()).map((one) => one.can_check_listeners);
    await expect.poll(checks, EVENTUALLY).toEqual([true, false]);
    expect(quorate(["doctor", "--url", url]).stdout).toMatch(
      /^warning +listeners +1 of 2 brokers can be checked\n +- The listeners of broker 102 cannot/m,
    );

    await other.stop();
    await expect.poll(checks, EVENTUALLY).toEqual([true, null]);
    other.resume();
    await expect.poll(checks, EVENTUALLY).toEqual([true, false]);
    listener.close();
    await broker.stop();
    await expect.poll(list, EVENTUALLY).toMatchObject([{ is_fenced: true }, { is_fenced: false }]);
    await (await SimulatedBroker.start(home, 101)).stop();
  },
);
