// A quorum of `quorate controller`, with killed, suspended and restarted processes.

import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { faultsOfMembers } from "../../../client/sentences/faults.ts";
import { parseEvent } from "../../../host/output/log-event.ts";
import { freePorts } from "../../../host/ports.ts";
import { startSingleProcess } from "../../../host/workerd/single-process.ts";
import { Quorate } from "../../harness/quorate.ts";
import { testFolder } from "../../support/command.ts";
import { execute } from "../transfer/kafka-files.ts";

const lines: string[] = [];
let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.start({ onLine: (_, line) => lines.push(line) });
});

afterAll(() => quorate.close());

function events(name: string) {
  return lines.flatMap((line) => parseEvent(line) ?? []).filter(({ event }) => event === name);
}

async function setRetention(gatewayId: number, value: string): Promise<void> {
  await quorate.client(gatewayId).clusterConfigs.set("log.retention.ms", value);
}

async function retention(gatewayId: number): Promise<string | null> {
  return (await quorate.client(gatewayId).clusterConfigs.get("log.retention.ms")).value.value;
}

test("the gateway of each process reaches every controller", async () => {
  for (const { id } of quorate.controllers) {
    await setRetention(id, `${id}000`);
    expect(await retention((id % 3) + 1)).toBe(`${id}000`);
    const members = async () => (await quorate.client(id).quorum.listMembers().first()).value;
    await expect.poll(async () => faultsOfMembers(await members())).toEqual([]);
  }
});

test("a backup is restored through the gateway of three empty controllers", async () => {
  const folder = testFolder();
  const file = join(folder, "backup");
  await saveBackup(quorate.client(), file);
  const [httpPort = 0, ...ports] = await freePorts(4);
  const kafkaPorts = new Map(ports.map((port, index) => [index + 1, port]));
  const empty = await startSingleProcess({ dataPath: join(folder, "data"), httpPort, kafkaPorts });
  onTestFinished(() => empty.kill());
  const client = new QuorateClient({ url: empty.baseUrl });
  await execute(file, { client });
  expect((await client.clusterConfigs.get("log.retention.ms")).value.value).toBe("3000");
});

test("processes without a fault print nothing but events, and do not abort", () => {
  expect(events("controller-aborted")).toEqual([]);
  expect(events("message")).toEqual([]);
  expect(lines.filter((line) => parseEvent(line) === null)).toEqual([]);
});

test("the others report a killed leader and replace it, and its restart needs no request", async () => {
  const leader = await quorate.active();
  const otherId = (leader.id % 3) + 1;
  const peer = { peerId: leader.id, address: `127.0.0.1:${leader.kafkaPort}` };
  lines.length = 0;
  await leader.kill();
  expect(leader.pid).toBeNull();
  await setRetention(otherId, "4000");
  await expect
    .poll(() => events("peer-failed"))
    .toContainEqual(expect.objectContaining({ ...peer, cause: "unreachable" }));
  await leader.restart();
  await expect.poll(() => events("peer-restored")).toContainEqual(expect.objectContaining(peer));
  const lags = async () => (await quorate.client(otherId).quorum.get()).value.voters;
  await expect.poll(lags).toMatchObject([{ lag: 0 }, { lag: 0 }, { lag: 0 }]);
});

test("the others replace a suspended leader, which follows when it continues", async () => {
  const leader = await quorate.active();
  leader.stop();
  await setRetention((leader.id % 3) + 1, "5000");
  leader.cont();
  expect(await retention(leader.id)).toBe("5000");
});

test("no controller has aborted", () => {
  expect(events("controller-aborted")).toEqual([]);
});
