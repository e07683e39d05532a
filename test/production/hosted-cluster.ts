/** A cluster on the imitated platform, with simulated brokers. Everything ends with the test. */

import { execFile } from "node:child_process";
import { setMaxListeners } from "node:events";
import type { TestContext } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { startBridge } from "../../host/bridge/bridge.ts";
import { DemoBroker } from "../../host/local/demo/demo-broker.ts";
import { freePorts } from "../../host/ports.ts";
import { startIdleSession } from "../harness/idle-session.ts";
import { type Platform, startPlatform } from "../harness/production/platform.ts";
import { MAIN } from "../support/command.ts";

type Context = Pick<TestContext, "expect" | "onTestFinished">;
type Options = Parameters<typeof startPlatform>[0];

export type HostedCluster = Awaited<ReturnType<typeof hostedCluster>>;

export async function platformOf(
  { onTestFinished }: Context,
  options?: Options,
): Promise<Platform> {
  const platform = await startPlatform(options);
  onTestFinished(platform.close);
  return platform;
}

/** Runs the command without blocking this process, which also runs the edge. */
export function runCommand(line: string, env: Readonly<Record<string, string>>) {
  const options = { env: { ...process.env, NODE_NO_WARNINGS: "1", ...env } };
  const { promise, resolve } = Promise.withResolvers<{
    status: unknown;
    stdout: string;
    stderr: string;
  }>();
  const child = execFile(
    process.execPath,
    [MAIN, ...line.split(" ")],
    options,
    (error, stdout, stderr) => resolve({ status: error?.code ?? 0, stdout, stderr }),
  );
  return Object.assign(promise, { child });
}

export async function hostedCluster(context: Context, options?: Options) {
  const { expect, onTestFinished } = context;
  const platform = await platformOf(context, options);
  const { url } = platform;
  const token = await platform.createCluster();
  const client = new QuorateClient({ url, token });
  // A build that caches "not found" needs a minute. Only the tests of the first minute should fail
  // for that.
  const readFromEachIsolate = () => Promise.all([1, 2, 3, 4, 5, 6].map(() => client.quorum.get()));
  await expect.poll(readFromEachIsolate, { timeout: 120_000, interval: 500 }).toHaveLength(6);
  const isFenced = async (id: number) => (await client.brokers.get(id)).value.is_fenced;
  return {
    ...platform,
    token,
    client,
    isFenced,
    quorate: (line: string) => runCommand(line, { QUORATE_URL: url, QUORATE_TOKEN: token }),
    events: (name: string) => platform.lines.filter(({ event }) => event === name),

    /** Starts them together, each with its own client. Resolves when all use their WebSockets. */
    async startSessions(length: number) {
      const stop = new AbortController();
      setMaxListeners(length, stop.signal);
      onTestFinished(() => stop.abort());
      const options = { signal: stop.signal, onError: () => undefined };
      const sessions = await Promise.all(
        Array.from({ length }, (_, index) =>
          startIdleSession(new QuorateClient({ url, token }), {
            brokerId: 100 + index,
            ...options,
          }),
        ),
      );
      await expect.poll(() => sessions.every((one) => one.usesSocket)).toBe(true);
      return sessions;
    },

    /** Returns the function that ends its heartbeats. */
    async runHttpBroker(broker_id: number): Promise<() => void> {
      const listeners = [{ name: "PLAINTEXT", host: "localhost", port: 9092 }];
      const { broker_epoch } = (await client.brokers.register({ broker_id, listeners })).value;
      const body = { broker_epoch, current_metadata_offset: broker_epoch };
      const sendHeartbeat = async () => {
        const { value, offset } = await platform.clientOf(token).brokers.heartbeat(broker_id, body);
        // The epoch must suffice for the unfencing. Later, an offset that stays behind is a fault.
        if (!value.is_fenced) body.current_metadata_offset = offset!;
      };
      const timer = setInterval(() => sendHeartbeat().catch(() => undefined), 1000);
      onTestFinished(() => clearInterval(timer));
      await expect.poll(() => isFenced(broker_id)).toBe(false);
      return () => clearInterval(timer);
    },

    /** While `isSilent` is set, the broker sends nothing and keeps its connection. */
    async runBridgedBroker(brokerId: number): Promise<{ isSilent: boolean }> {
      const { cluster_id: clusterId, voters } = (await client.quorum.get()).value;
      const controllerPorts = await freePorts(voters.length);
      const ports = new Map(voters.map((one, at) => [one.replica_id, controllerPorts[at]!]));
      const bridge = await startBridge({ url, token, ports, print: () => undefined });
      const state = { isSilent: false };
      const isSilent = () => state.isSilent;
      const broker = new DemoBroker({ brokerId, rack: "a", clusterId, controllerPorts, isSilent });
      const stop = new AbortController();
      void broker.run(stop.signal);
      onTestFinished(() => {
        stop.abort();
        return bridge.close();
      });
      await expect.poll(() => broker.isActive).toBe(true);
      return state;
    },

    async createTopics(count: number, partitions_count: number): Promise<void> {
      for (let index = 0; index < count; index++) {
        const topic = { topic_name: `topic-${index}`, partitions_count, replication_factor: 3 };
        await client.topics.create(topic, { timeoutMs: 120_000 });
      }
    },
  };
}

/**
 * Waits until the objects are eligible for hibernation for most of a second. A busy machine only
 * delays that.
 */
export async function untilAsleep({ expect }: Context, { takeUsage }: Platform): Promise<void> {
  await takeUsage();
  const awakeShare = () =>
    takeUsage().then(({ awakeMs, elapsedMs }) => (elapsedMs < 900 ? 1 : awakeMs / elapsedMs));
  await expect.poll(awakeShare, { interval: 1000, timeout: 180_000 }).toBeLessThan(0.25);
}
