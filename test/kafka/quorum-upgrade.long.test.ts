/**
 * Kafka's own tools upgrade a static quorum to kraft.version 1 and change its voters, while a stock
 * broker produces.
 */

import { expect, onTestFinished, test } from "vitest";
import { readMetaProperties } from "../../host/storage/data/meta-properties.ts";
import { ZERO_UUID } from "../../src/base/uuid.ts";
import {
  formatControllers,
  type HostedController,
  startControllers,
} from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { ToolSession } from "../harness/kafka/tool-session.ts";
import type { ToolName } from "../harness/kafka/tools.ts";
import { testFolder } from "../support/command.ts";

const TIMEOUT_MS = 900_000;
const TOPIC = { partitions: 1, replicationFactor: 1 };

function directoryIdOf({ directory }: HostedController): string {
  return readMetaProperties(directory)?.directoryId ?? "";
}

/** Static voters 1 and 2, the observer 3, and a broker that knows only controller.quorum.voters. */
async function startCluster() {
  const folder = testFolder();
  const quorum = await startControllers({ folder, ids: [1, 2], isStatic: true });
  onTestFinished(quorum.close);
  const { clusterId, bootstrap, controllers } = quorum;
  const joining = await formatControllers({
    folder,
    ids: [3],
    properties: { "controller.quorum.bootstrap.servers": bootstrap },
    format: { clusterId, noInitialControllers: true },
  });
  onTestFinished(joining.close);
  const [observer] = joining.controllers;
  await observer.start();
  const voters = controllers.map(({ id, address }) => `${id}@${address}`).join();
  const broker = await createBroker({
    version: NEWEST_VERSION,
    nodeId: 11,
    controllers: "",
    clusterId,
    folder,
    properties: { "controller.quorum.voters": voters },
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  const tools = await ToolSession.start();
  onTestFinished(() => tools.close());
  return { controllers, observer, broker, session, tools };
}

test.each(["--bootstrap-server", "--bootstrap-controller"])(
  "with %s the tools upgrade a static quorum, describe it, and replace its voters",
  async (option) => {
    const { controllers, observer, broker, session, tools } = await startCluster();
    const target = [option, option === "--bootstrap-server" ? broker.bootstrap : observer.address];
    /** A timeout asks for a retry, for example after an election. */
    async function run(tool: ToolName, ...args: string[]): Promise<string> {
      const { stdout, stderr } = await tools.run(tool, [...target, ...args]);
      return (stdout + stderr).includes("TimeoutException") ? run(tool, ...args) : stdout + stderr;
    }
    const quorumTool = (...args: string[]) => run("MetadataQuorumCommand", ...args);
    const level = async () =>
      /kraft\.version.*FinalizedVersionLevel: (\d)/.exec(
        await run("FeatureCommand", "describe"),
      )?.[1];
    const voterRows = async () =>
      [
        ...(await quorumTool("describe", "--replication")).matchAll(
          /^(\d+)\s+(\S+)\s.*(?:Leader|Follower)/gm,
        ),
      ]
        .map(([, id, directoryId]) => `${id} ${directoryId}`)
        .sort();
    const rowOf = (controller: HostedController) => `${controller.id} ${directoryIdOf(controller)}`;
    const add = () => quorumTool("--command-config", observer.file, "add-controller");
    const upgrade = ["upgrade", "--feature", "kraft.version=1"];

    await session.createTopic("messages", TOPIC);
    const producing = session.produceLoad("messages", { prefix: "m", intervalMs: 50 });
    expect(await voterRows()).toEqual([`1 ${ZERO_UUID}`, `2 ${ZERO_UUID}`]);
    expect(await add()).toContain("Upgrade that feature to 1 first.");
    expect(await run("FeatureCommand", ...upgrade, "--dry-run")).toContain(
      "kraft.version can be upgraded to 1.",
    );
    expect(await level()).toBe("0");

    expect(await run("FeatureCommand", ...upgrade)).toContain("kraft.version was upgraded to 1.");
    await expect.poll(level).toBe("1");
    expect(await voterRows()).toEqual(controllers.map(rowOf));
    expect(await run("FeatureCommand", "downgrade", "--feature", "kraft.version=0")).toContain(
      "Can't downgrade the version",
    );

    expect(await add()).toContain(
      `Added controller 3 with directory id ${directoryIdOf(observer)}`,
    );
    for (const controller of controllers) {
      const key = [
        "--controller-id",
        `${controller.id}`,
        "--controller-directory-id",
        directoryIdOf(controller),
      ];
      expect(await quorumTool("remove-controller", ...key)).toContain(
        `Removed  KRaft controller ${controller.id}`,
      );
      await controller.stop();
    }
    const status = await quorumTool("describe", "--status");
    expect(JSON.parse(/^CurrentVoters:(.*)$/m.exec(status)?.[1] ?? "null")).toEqual([
      {
        id: 3,
        directoryId: directoryIdOf(observer),
        endpoints: [`CONTROLLER://${observer.address}`],
      },
    ]);

    await session.createTopic("after", TOPIC);
    const { sent, acknowledged, failures } = await producing.stop();
    expect(failures).toBe(0);
    const { received } = await session.consume("messages", { group: "g", count: sent });
    expect(received.m).toEqual(acknowledged);
  },
  TIMEOUT_MS,
);
