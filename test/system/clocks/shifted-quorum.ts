/** `quorate start` with clocks that a test can set. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { start } from "../../../host/local/start.ts";
import { launchedDirectory } from "../../../host/storage/databases/controller-databases.ts";
import { ShiftedClocks } from "../../harness/clock/shifted-clocks.ts";
import { MAIN } from "../../harness/command.ts";
import { signalAll, workerdProcessesIn } from "../../harness/controller-process.ts";
import { freeTriple } from "../../support/free-triple.ts";

export const HOUR_S = 3600;
export const YEAR_S = 365 * 24 * HOUR_S;
const BROKER = 11;

export async function startShifted(processes: boolean, properties: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-clocks-"));
  const clocks = new ShiftedClocks(folder);
  for (const [name, value] of Object.entries(clocks.environment)) vi.stubEnv(name, value);
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
  const lines: string[] = [];
  const options = { data: join(folder, "data"), processes, httpPort, kafkaPort, properties };
  const quorum = await start({ ...options, controllerIds: [1, 2, 3], program: MAIN }, (line) =>
    lines.push(line),
  );
  onTestFinished(async () => {
    await quorum.close();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const client = (id = 1) =>
    new QuorateClient({
      url: `http://127.0.0.1:${httpPort + id - 1}`,
      clusterId: quorum.clusterId,
    });
  const matching = (pattern: RegExp) => lines.filter((line) => pattern.test(line));
  return {
    clocks,
    client,
    matching,
    /** Waits until `count` lines of the output match. */
    printed: (pattern: RegExp, count = 1) =>
      expect.poll(() => matching(pattern).length).toBeGreaterThanOrEqual(count),
    /** The leader as the gateway of a controller reports it. */
    leader: async (id = 1) => (await client(id).quorum.get()).value.leader_id,
    signal: (id: number, signal: NodeJS.Signals) => {
      signalAll(workerdProcessesIn(launchedDirectory(options.data, id)), signal);
    },
  };
}

/** The log lines of an event at a controller. */
export function eventAt(id: number, event: string): RegExp {
  return new RegExp(`"event":"${event}","controllerId":${id}\\b`);
}

export function othersThan(id: number): [number, number] {
  return [(id % 3) + 1, ((id + 1) % 3) + 1];
}

/** Registers and unfences a broker that sends no further heartbeats. */
export async function joinSilentBroker({ brokers }: QuorateClient): Promise<void> {
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 1 }];
  const { broker_epoch } = (await brokers.register({ broker_id: BROKER, listeners })).value;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  expect((await brokers.heartbeat(BROKER, heartbeat)).value.is_fenced).toBe(false);
}

export async function isBrokerFenced({ brokers }: QuorateClient): Promise<boolean> {
  return (await brokers.get(BROKER)).value.is_fenced;
}

export async function backupBytes({ backups }: QuorateClient): Promise<number> {
  let bytes = 0;
  for await (const chunk of backups.download()) bytes += chunk.length;
  return bytes;
}

/** Writes one batch. */
export async function change(client: QuorateClient): Promise<void> {
  await client.groupConfigs.set(crypto.randomUUID(), "consumer.session.timeout.ms", "50000");
}
