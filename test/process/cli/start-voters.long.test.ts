/** `quorate voter` under `quorate start`, in one process and in one for each controller. */

import {
  cpSync,
  existsSync,
  globSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "../../../cli/command/status.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { start } from "../../../host/local/start.ts";
import { controllerIdsOf } from "../../../host/storage/data/controller-ids.ts";
import { databasePaths, findDatabase } from "../../../host/workerd/controller-databases.ts";
import { QuorateClient } from "../../../src/client/quorate-client.ts";
import { testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { voterCommands } from "../../support/voter-changes.ts";

const TIMEOUT_MS = 300_000;
const POLL = { timeout: 60_000 };
const MARK = "User:stored-in-every-log";

async function startedQuorum(processes: boolean, first = {}) {
  const ports = { httpPort: await freeTriple(6), kafkaPort: await freeTriple(6) };
  const data = join(testFolder(), "data");
  const run = async (changed = {}) => {
    const options = { data, ...ports, processes, ...changed };
    const started = await start(
      options,
      () => {},
      () => {},
    );
    onTestFinished(started.close);
    return started;
  };
  let quorum = await run(first);
  const client = new QuorateClient({ url: `http://127.0.0.1:${ports.httpPort}` });
  await client.accessTokens.create({ principal: MARK });
  return {
    ...voterCommands(client),
    ...ports,
    client,
    data,
    async restart(changed = {}, whileStopped = (): void => {}): Promise<void> {
      await quorum.close();
      whileStopped();
      quorum = await run(changed);
    },
    hasRecords: (id: number): boolean =>
      databasePaths(data, id)
        .flatMap((path) => [path, `${path}-wal`])
        .some((path) => existsSync(path) && readFileSync(path).includes(MARK)),
    isHealthy: () =>
      expect.poll(async () => (await readStatus(client)).health, POLL).toBe("healthy"),
  };
}

/** The cluster id that the controller at a port reports. */
async function clusterIdAt(port: number): Promise<string> {
  const connection = await KafkaClient.open(port);
  onTestFinished(() => connection.close());
  return (await connection.call("describeCluster", { endpointType: 2 })).clusterId;
}

const LAYOUTS = [
  ["one process", false],
  ["a process for each controller", true],
] as const;

test.each(LAYOUTS)(
  "with %s, all voters are replaced, their ports stay open, and the other layout continues with the new ones",
  async (_, processes) => {
    const { client, changes, voters, data, kafkaPort, restart, hasRecords, isHealthy } =
      await startedQuorum(processes);
    const clusterId = await client.cluster.id();
    const expectOpenPorts = async () => {
      for (const slot of [0, 1, 2, 3]) expect(await clusterIdAt(kafkaPort + slot)).toBe(clusterId);
    };
    for (const id of [1, 2, 3]) {
      await changes.lead(id);
      await changes.replace(id, id + 3);
    }
    expect(await voters()).toBe("4:3 5:0 6:1");
    await expect.poll(() => [1, 2, 3, 4, 5, 6].filter(hasRecords), POLL).toEqual([4, 5, 6]);
    await expect.poll(() => clusterIdAt(kafkaPort + 2), POLL).toBe(clusterId);
    await expectOpenPorts();

    await restart({ processes: !processes, controllerIds: [1, 2, 3] });
    expect(controllerIdsOf(data)).toEqual([4, 5, 6]);
    await isHealthy();
    await expectOpenPorts();
    await changes.add(1);
    expect(await voters()).toBe("1:2 4:3 5:0 6:1");
  },
  TIMEOUT_MS,
);

test.each(LAYOUTS)(
  "with %s, a lost storage is replaced, a damaged one recovers, and interrupted commands leave no storage",
  async (_, processes) => {
    const quorum = await startedQuorum(processes);
    const { client, changes, placed, lines, data, kafkaPort, restart, hasRecords, isHealthy } =
      quorum;
    const directoryOf = async (id: number) =>
      (await client.quorum.get()).value.voters.find(({ replica_id }) => replica_id === id)
        ?.directory_id;
    const lostDirectory = await directoryOf(1);
    await isHealthy();
    await restart({}, () => {
      for (const path of globSync(`${findDatabase(data, 1)}*`)) rmSync(path);
    });
    await changes.replace(1, 1);
    const newDirectory = await directoryOf(1);
    expect([lostDirectory, undefined]).not.toContain(newDirectory);
    await isHealthy();

    await restart({}, () => {
      const path = findDatabase(data, 1)!;
      writeFileSync(path, Buffer.alloc(statSync(path).size, 0xff));
      rmSync(`${path}-wal`, { force: true });
    });
    await expect.poll(() => hasRecords(1), POLL).toBe(true);
    await isHealthy();
    expect(await directoryOf(1)).toBe(newDirectory);

    await expect(placed({ region: "weur" }).add(7)).rejects.toThrow("has no regions");
    await expect(changes.replace(7, 7)).rejects.toThrow("Controller 7 is not a voter");
    await client.quorum.addVoter({ controller_id: 7 }).catch(() => null);
    await changes.remove(7);
    expect(lines.at(-1)).toMatch(
      /^Controller 7 is (not|no longer) a voter, and its storage is deleted/,
    );

    // As after a removal whose gateway has failed before the deletion.
    await changes.lead(1);
    const leader = await KafkaClient.open(kafkaPort);
    onTestFinished(() => leader.close());
    const removal = { clusterId: null, voterId: 3, voterDirectoryId: (await directoryOf(3))! };
    await expect
      .poll(async () => (await leader.call("removeRaftVoter", removal)).errorCode, POLL)
      .toBe(0);
    await expect.poll(() => [1, 2, 3, 7].filter(hasRecords), POLL).toEqual([1, 2]);
    await expect.poll(() => controllerIdsOf(data), POLL).toEqual([1, 2]);
  },
  TIMEOUT_MS,
);

test.each(LAYOUTS)(
  "with %s, a voter that is set back to when it was alone does not lead, and gets the later changes again",
  async (_, processes) => {
    const quorum = await startedQuorum(processes, { controllerIds: [1] });
    const { client, changes, voters, data, restart, isHealthy } = quorum;
    const copies = testFolder();
    const files = ["", "-wal"].map((suffix) => `${findDatabase(data, 1)}${suffix}`);
    const copyOf = (path: string) => join(copies, basename(path));
    await restart({}, () => {
      for (const path of files) cpSync(path, copyOf(path));
    });
    for (const id of [2, 3]) await changes.add(id);
    await client.accessTokens.create({ principal: "User:later" });
    await isHealthy();

    await restart({}, () => {
      for (const path of files) cpSync(copyOf(path), path);
    });
    await isHealthy();
    expect(await voters()).toBe("1:0 2:1 3:2");
    await changes.lead(1);
    const tokens = await client.accessTokens.list().all();
    expect(tokens.map(({ principal }) => principal).sort()).toEqual(["User:later", MARK]);
  },
  TIMEOUT_MS,
);
