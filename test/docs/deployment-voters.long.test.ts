/**
 * The changes of docs/operating/voters.md on a deployment under Miniflare, with a bridge and a
 * stock broker.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { metricByController } from "../../cli/command/controllers.ts";
import { QuorateClient } from "../../client/quorate-client.ts";
import { startBrokerLoad } from "../support/broker-load.ts";
import { MAIN, quorate, runUntil } from "../support/command.ts";
import { project } from "../support/dev-project.ts";
import { voterCommands } from "../support/voter-changes.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { serve } from "./wrangler-project.ts";

const TIMEOUT_MS = 900_000;

function clientOf(deployment: Awaited<ReturnType<typeof serve>>, ...options: string[]) {
  const env = deployment.createCluster(...options);
  return { env, client: new QuorateClient({ url: deployment.url, token: env.QUORATE_TOKEN }) };
}

/** Changes the metadata over HTTP until it is stopped. */
function startWrites(client: QuorateClient) {
  let longestMs = 0;
  let isRunning = true;
  const done = (async () => {
    for (let count = 1; isRunning; count++) {
      const startMs = performance.now();
      const config = { name: "retention.ms", value: String(86_400_000 + count) };
      await client.topicConfigs.set("messages", config.name, config.value);
      longestMs = Math.max(longestMs, performance.now() - startMs);
      await wait(50);
    }
  })();
  done.catch(() => undefined);
  return {
    takeLongestMs(): number {
      const found = Math.round(longestMs);
      longestMs = 0;
      return found;
    },
    stop(): Promise<void> {
      isRunning = false;
      return done;
    },
  };
}

test(
  "a broker keeps running while one voter grows to 3, all are replaced, and they grow to 5 and shrink to 1",
  async () => {
    const cwd = project([1]);
    const deployment = await serve(cwd);
    const { client } = clientOf(deployment);
    const { value: token } = await client.accessTokens.create({ principal: "Broker:bridge" });
    writeFileSync(join(cwd, "token"), token.access_token);
    const args = [MAIN, "bridge", "--url", deployment.url, "--token-file", "token"];
    const bridge = await runUntil(args, "Press Ctrl-C", { cwd });
    const { session } = await startPrintedBroker(bridge.output(), cwd);
    const load = await startBrokerLoad(session);
    const writes = startWrites(client);
    const { changes, placed, voters } = voterCommands(client);
    const step = async (name: string, run: () => Promise<unknown>, expected: string) => {
      await run();
      expect(await voters()).toBe(expected);
      const longest = `broker ${await load.takeLongestMs()} ms, HTTP ${writes.takeLongestMs()} ms`;
      process.stderr.write(`The longest write during "${name}": ${longest}\n`);
    };
    const replaceLeader = async (oldId: number, newId: number) => {
      await changes.lead(oldId);
      await changes.replace(oldId, newId);
    };

    await step("warm-up", () => wait(3000), "1:0");
    await step("no change", () => wait(3000), "1:0");
    await step("add 2", () => placed({ region: "apac" }).add(2), "1:0 2:1");
    await step("add 3", () => changes.add(3), "1:0 2:1 3:2");
    await step("replace 2", () => changes.replace(2, 4), "1:0 3:2 4:3");
    await step("replace the leader 1", () => replaceLeader(1, 5), "3:2 4:3 5:1");
    await step("replace the leader 3", () => replaceLeader(3, 6), "4:3 5:1 6:0");
    await step("replace the storage of the leader 6", () => replaceLeader(6, 6), "4:3 5:1 6:0");
    const { observers } = (await client.quorum.get()).value;
    expect(observers.filter(({ replica_id: id }) => id === 6)).toEqual([]);
    await step("add 7", () => changes.add(7), "4:3 5:1 6:0 7:2");
    await step("add 8", () => changes.add(8), "4:3 5:1 6:0 7:2 8:4");
    await step("remove 4", () => changes.remove(4), "5:1 6:0 7:2 8:4");
    await step("remove 5", () => changes.remove(5), "6:0 7:2 8:4");
    await step("remove 6", () => changes.remove(6), "7:2 8:4");
    await step("remove 7", () => changes.remove(7), "8:4");
    await writes.stop();
    await load.verify();

    // The only bootstrap server of the broker is the port of controller 1.
    await bridge.stop();
    const restarted = await runUntil(args, "Press Ctrl-C", { cwd });
    const servers = (output: string) =>
      /^controller.quorum.bootstrap.servers=.+$/m.exec(output)?.[0];
    expect(servers(restarted.output())).toBe(servers(bridge.output()));
    const create = () => session.createTopic("restarted", { partitions: 1, replicationFactor: 1 });
    await vi.waitFor(create, { timeout: 120_000, interval: 500 });
  },
  TIMEOUT_MS,
);

test(
  "requests for unknown voters create no object, and a restarted gateway finds the added voters",
  async () => {
    const deployment = await serve(project([1, 2, 3]));
    const { client, env } = clientOf(deployment, "--regions", "weur,eeur,enam");
    const { changes, placed, voters, lines } = voterCommands(client);
    for (const id of [1, 2, 3]) await changes.replace(id, id + 3);
    // One more object has the list of the added controllers.
    expect(deployment.countObjects()).toBe(7);

    const headers = { Authorization: `Bearer ${env.QUORATE_TOKEN}` };
    expect((await fetch(`${deployment.url}/controllers/9/kafka`, { headers })).status).toBe(404);
    await changes.remove(9);
    expect(lines.at(-1)).toBe("Controller 9 is not a voter, so there is nothing to remove.");
    const anonymous = new QuorateClient({ url: deployment.url });
    await expect(anonymous.quorum.addVoter({ controller_id: 9 })).rejects.toMatchObject({
      status: 401,
    });
    await expect(placed({ region: "apac" }).add(1)).rejects.toThrow(
      "exists in weur, and cannot move to apac",
    );
    expect(deployment.countObjects()).toBe(7);

    await deployment.restart();
    expect(await voters()).toBe("4:3 5:0 6:1");
    const { value: metrics } = await client.gateway.metrics();
    expect([...metricByController(metrics, "quorate_controller_up")]).toEqual([
      [4, 1],
      [5, 1],
      [6, 1],
    ]);
    expect(quorate(["cluster", "create"], { env }).status).toBe(65);
    await changes.add(1);
    expect(await voters()).toBe("1:2 4:3 5:0 6:1");
  },
  TIMEOUT_MS,
);
