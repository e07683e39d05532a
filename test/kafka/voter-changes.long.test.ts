/**
 * Kafka's own tool changes the voters of `quorate controller` processes: under the load of a stock
 * broker, and with TLS and SASL.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { Authority } from "../harness/certificates.ts";
import {
  formatControllers,
  type HostedController,
  startControllers,
} from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { ToolSession } from "../harness/kafka/tool-session.ts";
import { startBrokerLoad } from "../support/broker-load.ts";
import { testFolder } from "../support/command.ts";

const TIMEOUT_MS = 900_000;

function directoryIdOf({ directory }: HostedController): string {
  const text = readFileSync(join(directory, "meta.properties"), "utf8");
  return /^directory\.id=(.+)$/m.exec(text)?.[1] ?? "";
}

/**
 * Runs kafka-metadata-quorum.sh. REQUEST_TIMED_OUT asks for a retry, for example while a controller
 * catches up.
 */
async function changeVoters(tools: ToolSession, args: string[]): Promise<void> {
  for (;;) {
    const { exitCode, stdout, stderr } = await tools.run("MetadataQuorumCommand", args);
    if (exitCode === 0) return;
    expect(stdout + stderr, `${args.join(" ")} ended with ${exitCode}`).toContain(
      "TimeoutException",
    );
  }
}

test(
  "a quorum grows from 1 to 5 voters, loses its first three, and shrinks to 1 without a restart of the broker",
  async () => {
    const folder = testFolder();
    const first = await startControllers({ folder });
    onTestFinished(first.close);
    const { clusterId, bootstrap } = first;
    const added = await formatControllers({
      folder,
      ids: [2, 3, 4, 5],
      properties: { "controller.quorum.bootstrap.servers": bootstrap },
      format: { clusterId, noInitialControllers: true },
    });
    onTestFinished(added.close);
    const broker = await createBroker({
      version: NEWEST_VERSION,
      nodeId: 11,
      // A broker that has lost the leader asks only these, so one of them must run.
      controllers: `${bootstrap},${added.controllers[3]!.address}`,
      clusterId,
      folder,
    });
    onTestFinished(() => broker.kill());
    await broker.start();
    await broker.waitRunning();
    const session = await ClientSession.start({ brokers: broker.bootstrap });
    onTestFinished(() => session.close());
    const tools = await ToolSession.start();
    onTestFinished(() => tools.close());
    const load = await startBrokerLoad(session);

    /** Even ids go through the broker. */
    async function change({ id }: HostedController, at: string, args: string[]): Promise<void> {
      const target =
        id % 2 === 0 ? ["--bootstrap-server", broker.bootstrap] : ["--bootstrap-controller", at];
      await changeVoters(tools, [...target, ...args]);
    }
    const voterIds = async () => (await session.quorum()).voters.map(({ id }) => id).toSorted();

    for (const controller of added.controllers) {
      await controller.start();
      await controller.waitFor("voters-changed");
      await change(controller, bootstrap, ["--command-config", controller.file, "add-controller"]);
    }
    expect(await voterIds()).toEqual([1, 2, 3, 4, 5]);
    const last = added.controllers[3]!;
    for (const controller of [...first.controllers, ...added.controllers.slice(0, 3)]) {
      const key = ["--controller-id", String(controller.id), "--controller-directory-id"];
      await change(controller, last.address, [
        "remove-controller",
        ...key,
        directoryIdOf(controller),
      ]);
      await controller.stop();
    }
    expect(await voterIds()).toEqual([5]);

    await load.verify();
  },
  TIMEOUT_MS,
);

const SCRAM_LOGIN =
  'org.apache.kafka.common.security.scram.ScramLoginModule required username="controller" password="secret";';
/**
 * By security protocol. The tool reads its client properties from the file of the new controller.
 */
const AUTHENTICATION = {
  SSL: { "ssl.client.auth": "required", "super.users": "User:CN=controller" },
  SASL_SSL: {
    "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "sasl.mechanism.controller.protocol": "SCRAM-SHA-512",
    "listener.name.controller.scram-sha-512.sasl.jaas.config": SCRAM_LOGIN,
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.jaas.config": SCRAM_LOGIN,
    "super.users": "User:controller",
  },
};

test.each(Object.entries(AUTHENTICATION))(
  "with %s and only Kafka's properties, add-controller and auto-join each add a voter",
  async (protocol, authentication) => {
    const folder = testFolder();
    const authority = new Authority(join(folder, "authority"));
    const properties = {
      ...authority.properties(authority.issue("controller")),
      ...authentication,
      "security.protocol": protocol,
      "listener.security.protocol.map": `CONTROLLER:${protocol}`,
      "authorizer.class.name": STANDARD_AUTHORIZER,
    };
    const addScram = ["SCRAM-SHA-512=[name=controller,password=secret]"];
    const first = await startControllers({ folder, properties, format: { addScram } });
    onTestFinished(first.close);
    const { clusterId, bootstrap } = first;
    const observers = await formatControllers({
      folder,
      ids: [2, 3],
      properties: ({ id }) => ({
        ...properties,
        "controller.quorum.bootstrap.servers": bootstrap,
        "controller.quorum.auto.join.enable": String(id === 3),
      }),
      format: { clusterId, noInitialControllers: true },
    });
    onTestFinished(observers.close);
    const tools = await ToolSession.start();
    onTestFinished(() => tools.close());
    const [added, joining] = observers.controllers;

    await added.start();
    await added.waitFor("voters-changed");
    const connection = ["--bootstrap-controller", bootstrap, "--command-config", added.file];
    await changeVoters(tools, [...connection, "add-controller"]);
    await added.waitFor("voters-changed", { voterIds: "1,2", isVoter: true });

    await joining!.start();
    expect(await joining!.waitFor("voters-changed", { isVoter: true })).toMatchObject({
      voterIds: "1,2,3",
    });
  },
  TIMEOUT_MS,
);
