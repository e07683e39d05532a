/**
 * The steps of "Enable TLS in a running cluster" in docs/operating/tls.md, with stock brokers under
 * load.
 */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { Authority } from "../../harness/certificates.ts";
import { type HostedController, startControllers } from "../../harness/controllers.ts";
import { type Broker, createBroker, internalTopics } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { testFolder } from "../../support/command.ts";
import { Load, TOPIC } from "../replacement/load.ts";

type Name = "CONTROLLER" | "SECURE";
type Quorum = Awaited<ReturnType<typeof startQuorum>>;

const WAIT = { timeout: 240_000, interval: 250 };
const PROTOCOLS = {
  "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,SECURE:SSL,PLAINTEXT:PLAINTEXT",
};

async function startQuorum(isStatic: boolean) {
  const folder = testFolder();
  const authority = new Authority(join(folder, "certificates"));
  const tls = {
    ...PROTOCOLS,
    ...authority.properties(authority.issue("node")),
    "ssl.client.auth": "required",
  };
  const { controllers, clusterId, close } = await startControllers({
    folder,
    ids: [1, 2, 3],
    isStatic,
  });
  onTestFinished(close);
  const securePorts = await freePorts(3);
  const addressOf = ({ id, address }: HostedController, name: Name): string =>
    name === "SECURE" ? `127.0.0.1:${securePorts[id - 1]}` : address;
  /** The property with which a node finds the quorum on a listener. */
  const servers = (name: Name): Record<string, string> =>
    isStatic
      ? {
          "controller.quorum.voters": controllers
            .map((one) => `${one.id}@${addressOf(one, name)}`)
            .join(),
        }
      : {
          "controller.quorum.bootstrap.servers": controllers
            .map((one) => addressOf(one, name))
            .join(),
        };
  return { folder, clusterId, controllers, tls, addressOf, servers };
}

async function startBroker(
  { folder, clusterId, servers }: Quorum,
  nodeId: number,
): Promise<Broker> {
  const properties = { ...servers("CONTROLLER"), ...internalTopics(2) };
  const broker = await createBroker({
    folder,
    version: "4.3.1",
    nodeId,
    clusterId,
    controllers: "",
    properties,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning(WAIT.timeout);
  return broker;
}

/**
 * Each restarted controller becomes the leader, so that it leads voters with the former properties,
 * and brokers have to find it.
 */
async function rollControllers(
  quorum: Quorum,
  load: Load,
  names: readonly [Name, ...Name[]],
): Promise<void> {
  for (const controller of quorum.controllers) {
    const properties = {
      ...quorum.tls,
      ...quorum.servers(names[0]),
      "controller.listener.names": names.join(),
      listeners: names.map((name) => `${name}://${quorum.addressOf(controller, name)}`).join(),
    };
    expect(await controller.stop()).toBe(0);
    appendFileSync(controller.file, propertiesText(Object.entries(properties)));
    await controller.start();
    const client = new QuorateClient({ url: controller.baseUrl });
    await expect.poll(() => client.quorum.transferLeadership(controller.id), WAIT).toBeDefined();
    await load.untilChanges(2);
  }
}

async function inSyncCounts(session: ClientSession): Promise<number[]> {
  const { partitions } = await session.describeTopic(TOPIC);
  return partitions.map(({ isr }) => isr.length);
}

test.for(["dynamic", "static"])(
  "a %s quorum moves from PLAINTEXT to TLS without a lost message or a failed change",
  { timeout: 30 * 60_000 },
  async (kind) => {
    const quorum = await startQuorum(kind === "static");
    const brokers = await Promise.all([11, 12].map((id) => startBroker(quorum, id)));
    const session = await ClientSession.start({
      brokers: brokers.map((one) => one.bootstrap).join(),
    });
    onTestFinished(() => session.close());
    // The producer must keep working while one of the two brokers restarts.
    const configs = { "min.insync.replicas": "1" };
    await session.createTopic(TOPIC, { partitions: 2, replicationFactor: 2, configs });
    const client = new QuorateClient({ url: quorum.controllers[0].baseUrl });
    const load = new Load(session);

    await rollControllers(quorum, load, ["CONTROLLER", "SECURE"]);
    for (const broker of brokers) {
      await broker.stop(WAIT.timeout);
      broker.configure({
        ...quorum.tls,
        ...quorum.servers("SECURE"),
        "controller.listener.names": "SECURE",
      });
      await broker.start();
      await broker.waitRunning(WAIT.timeout);
      await expect.poll(() => inSyncCounts(session), WAIT).toEqual([2, 2]);
    }
    await rollControllers(quorum, load, ["SECURE", "CONTROLLER"]);
    await rollControllers(quorum, load, ["SECURE"]);

    await load.finish();
    expect(load.failedChanges).toEqual([]);
    expect(brokers.map(({ isAlive }) => isAlive)).toEqual([true, true]);
    const { endpoints } = (await client.quorum.get()).value;
    expect(endpoints.map(({ host, port }) => `${host}:${port}`)).toEqual(
      quorum.controllers.map((one) => quorum.addressOf(one, "SECURE")),
    );
  },
);
