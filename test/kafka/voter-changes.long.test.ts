/** Kafka's own tool changes the voters of `quorate controller` processes, while a stock broker produces and creates topics. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import {
  formatControllers,
  type HostedController,
  startControllers,
} from "../../harness/controllers.ts";
import { createBroker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { ToolSession } from "../../harness/kafka/tool-session.ts";
import { startBrokerLoad } from "../support/broker-load.ts";
import { testFolder } from "../support/command.ts";

const TIMEOUT_MS = 900_000;

function directoryIdOf({ directory }: HostedController): string {
  const text = readFileSync(join(directory, "meta.properties"), "utf8");
  return /^directory\.id=(.+)$/m.exec(text)?.[1] ?? "";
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
      version: "4.4.0",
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

    /** Even ids go through the broker. REQUEST_TIMED_OUT asks for a retry, for example while a controller catches up. */
    async function change({ id }: HostedController, at: string, args: string[]): Promise<void> {
      const target =
        id % 2 === 0 ? ["--bootstrap-server", broker.bootstrap] : ["--bootstrap-controller", at];
      for (;;) {
        const { exitCode, stdout, stderr } = await tools.run("MetadataQuorumCommand", [
          ...target,
          ...args,
        ]);
        if (exitCode === 0) return;
        expect(stdout + stderr, `${args.join(" ")} ended with ${exitCode}`).toContain(
          "TimeoutException",
        );
      }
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
