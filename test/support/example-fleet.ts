/**
 * Processes of examples/broker with a writer, and the faults that their messages must survive.
 * Everything ends with the test.
 */

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { TestContext } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { freePorts } from "../../host/ports.ts";
import { MAIN } from "../harness/command.ts";
import { ROOT } from "./command.ts";

type Context = Pick<TestContext, "expect" | "onTestFinished">;

/** With the hold, as on Cloudflare. A fencing on a busy machine only delays the tests. */
export const SHORT_SESSIONS = {
  "broker.session.timeout.ms": "3000",
  "quorate.broker.silence.hold.ms": "900000",
};
const PATIENCE = { timeout: 120_000, interval: 100 };
const PARTITIONS = [0, 1, 2];
const FIRST_ID = 101;

export class ExampleFleet {
  readonly client: QuorateClient;
  readonly #expect: Context["expect"];
  readonly #env: Readonly<Record<string, string>>;
  readonly #ports: readonly number[];
  readonly #folder = mkdtempSync(join(tmpdir(), "quorate-example-"));
  readonly #tokenPath = join(this.#folder, "broker.token");
  readonly #running = new Map<number, ChildProcess>();
  /** In the form of systemd's INVOCATION_ID. */
  readonly #incarnationIds = new Map<number, string>();
  readonly #acknowledged: { partition: number; offset: number; value: string }[] = [];
  #writers: Promise<void>[] = [];
  #isWriting = false;
  #sentCount = 0;
  /** What all processes have printed. */
  output = "";

  /** `ports` are those of the brokers from 101 on. */
  constructor({ expect, onTestFinished }: Context, url: string, token: string, ports: number[]) {
    this.client = new QuorateClient({ url, token });
    this.#expect = expect;
    this.#env = { QUORATE_URL: url, QUORATE_TOKEN: token, NODE_NO_WARNINGS: "1" };
    this.#ports = ports;
    this.setToken(token);
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") process.stderr.write(this.output);
      await this.stopWriting();
      await Promise.all([...this.#running.keys()].map((id) => this.stop(id, "SIGKILL")));
      rmSync(this.#folder, { recursive: true });
    });
  }

  /**
   * Starts the brokers 101 to 103, and creates a topic of three partitions that are on all of them.
   */
  static async create(context: Context, url: string, token: string, minIsr = 2) {
    const fleet = new ExampleFleet(context, url, token, await freePorts(4));
    await Promise.all([101, 102, 103].map((id) => fleet.start(id)));
    await fleet.createOrders(minIsr);
    return fleet;
  }

  async createOrders(minIsr = 2): Promise<void> {
    await this.client.topics.create({
      topic_name: "orders",
      replicas_assignments: { 0: [101, 102, 103], 1: [102, 103, 101], 2: [103, 101, 102] },
      configs: [{ name: "min.insync.replicas", value: String(minIsr) }],
    });
  }

  /** Replaces the token of all brokers, also of those that run. */
  setToken(token: string): void {
    writeFileSync(`${this.#tokenPath}.new`, `${token}\n`);
    renameSync(`${this.#tokenPath}.new`, this.#tokenPath);
  }

  async start(id: number): Promise<void> {
    this.#incarnationIds.set(id, crypto.randomUUID().replaceAll("-", ""));
    const own = {
      PORT: String(this.#ports[id - FIRST_ID]),
      DATA_DIR: this.#dataOf(id),
      INCARNATION_ID: this.#incarnationIds.get(id),
    };
    const env = { ...process.env, ...this.#env, ...own, QUORATE_TOKEN_FILE: this.#tokenPath };
    const child = spawn(process.execPath, ["examples/broker/broker.ts", String(id)], {
      cwd: ROOT,
      env,
    });
    this.#running.set(id, child);
    await new Promise<void>((resolve, reject) => {
      child.stderr.on("data", (text) => (this.output += text));
      child.stdout.on("data", (text) => {
        this.output += text;
        if (String(text).includes("serving on port")) resolve();
      });
      child.on("close", () => reject(new Error(`Broker ${id} has exited.`)));
    });
  }

  async stop(id: number, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const child = this.#running.get(id)!;
    this.#running.delete(id);
    if (child.exitCode !== null) throw new Error(`Broker ${id} has exited by itself.`);
    child.kill(signal);
    const [code] = await once(child, "close");
    this.#expect(code).toBe(signal === "SIGTERM" ? 0 : null);
  }

  /** Runs the `ExecStopPost` of the example's unit with this token. Returns the response. */
  async reportCrash(id: number, token: string): Promise<unknown> {
    const unit = readFileSync(join(ROOT, "examples/broker/broker@.service"), "utf8");
    const variables: Record<string, string | undefined> = {
      CLUSTER_URL: `${this.#env.QUORATE_URL}/kafka/v3/clusters/${await this.client.cluster.id()}`,
      INVOCATION_ID: this.#incarnationIds.get(id),
    };
    writeFileSync(join(this.#folder, `${id}.header`), `Authorization: Bearer ${token}\n`);
    const command = /^ExecStopPost=-(.*?[^\\])$/ms
      .exec(unit)![1]!
      .replaceAll("/etc/broker", this.#folder)
      .replaceAll("%i", String(id))
      .replaceAll(/\$\{(\w+)\}/g, (_, name) => variables[name]!);
    // The `-` before the command tells systemd to ignore its exit status.
    return JSON.parse(await this.shell(`${command} || true`));
  }

  signal(id: number, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#running.get(id)!.kill(signal);
  }

  wipe(id: number): void {
    rmSync(this.#dataOf(id), { recursive: true });
  }

  /** Sends one message, and records it if it is acknowledged. */
  async write(id: number, partition: number, timeoutMs = PATIENCE.timeout): Promise<boolean> {
    const value = `message ${this.#sentCount++}`;
    try {
      const init = { method: "POST", body: value, signal: AbortSignal.timeout(timeoutMs) };
      const response = await fetch(this.#urlOf(id, partition), init);
      const { offset } = (await response.json()) as { offset: number };
      if (response.ok) this.#acknowledged.push({ partition, offset, value });
      return response.ok;
    } catch {
      return false;
    }
  }

  /** Has each partition acknowledge a message that `verify` does not expect. */
  async writeLosable(id: number): Promise<void> {
    const count = this.#acknowledged.length;
    for (const partition of PARTITIONS)
      await this.#expect.poll(() => this.write(id, partition), PATIENCE).toBe(true);
    this.#acknowledged.length = count;
  }

  /** Writes to each partition through all brokers in turn, until `stopWriting`. */
  startWriting(): void {
    this.#isWriting = true;
    this.#writers = [...PARTITIONS, ...PARTITIONS].map(async (partition) => {
      for (let turn = 0; this.#isWriting; turn++) {
        const ids = [...this.#running.keys()];
        await this.write(ids[turn % ids.length] ?? FIRST_ID, partition, 2000);
        await sleep(40);
      }
    });
  }

  async stopWriting(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers);
  }

  /** Waits until each partition has acknowledged a further message. */
  async untilWritten(): Promise<void> {
    const from = this.#acknowledged.length;
    const written = () => new Set(this.#acknowledged.slice(from).map((one) => one.partition)).size;
    await this.#expect.poll(written, PATIENCE).toBe(PARTITIONS.length);
  }

  async leaderOf(partition: number): Promise<number | null> {
    return (await this.client.partitions.get("orders", partition)).value.leader_id;
  }

  /** Waits until these brokers are the ISR of each partition. */
  async untilIsr(ids: readonly number[]): Promise<void> {
    const isrs = async () =>
      (await this.client.partitions.list("orders").all()).map(({ isr }) => isr.toSorted());
    await this.#expect.poll(isrs, PATIENCE).toEqual(PARTITIONS.map(() => ids));
  }

  /**
   * Checks that each of these brokers stores every acknowledged message at its offset, and that
   * consumers get it. Returns their number.
   */
  async verify(ids: readonly number[]): Promise<number> {
    await this.stopWriting();
    await this.untilIsr(ids);
    for (const partition of PARTITIONS) {
      const expected = this.#acknowledged.filter((one) => one.partition === partition);
      const lost = (values: readonly string[]) =>
        expected.filter((one) => values[one.offset] !== one.value);
      for (const id of ids)
        this.#expect(lost(this.#stored(id, partition)), `broker ${id}`).toEqual([]);
      const consume = async () => (await fetch(this.#urlOf(ids[0]!, partition))).json();
      await this.#expect
        .poll(async () => lost((await consume()) as string[]), PATIENCE)
        .toEqual([]);
    }
    return this.#acknowledged.length;
  }

  /** Runs shell commands that have `quorate` in their PATH. */
  async shell(commands: string): Promise<string> {
    writeFileSync(
      join(this.#folder, "quorate"),
      `#!/bin/sh\nexec "${process.execPath}" "${MAIN}" "$@"\n`,
      { mode: 0o755 },
    );
    const env = { ...process.env, ...this.#env, PATH: `${this.#folder}:${process.env.PATH}` };
    return (await promisify(execFile)("sh", ["-ec", commands], { cwd: this.#folder, env })).stdout;
  }

  /** Runs the script of docs/operating/rolling-restart.md. */
  async restartInTurn(ids: readonly number[]): Promise<void> {
    const guide = readFileSync(join(ROOT, "docs/operating/rolling-restart.md"), "utf8");
    writeFileSync(join(this.#folder, "rolling-restart.sh"), /```sh\n(#!.*?)```/s.exec(guide)![1]!);
    const server = createServer(async ({ url = "" }, response) => {
      await this.stop(Number(url.slice(1)), "SIGTERM");
      await this.start(Number(url.slice(1)));
      response.end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const restart = `#!/bin/sh\nexec "${process.execPath}" -e "fetch('http://127.0.0.1:${port}/$1')"\n`;
    writeFileSync(join(this.#folder, "restart-broker"), restart, { mode: 0o755 });
    await this.shell(`sh rolling-restart.sh ./restart-broker ${ids.join(" ")}`).finally(() =>
      server.close(),
    );
  }

  logFiles(id: number, ending = ".log"): string[] {
    return readdirSync(this.#dataOf(id)).filter((name) => name.endsWith(ending));
  }

  #stored(id: number, partition: number): string[] {
    const name = this.logFiles(id).find((one) => one.endsWith(`-${partition}.log`))!;
    const lines = readFileSync(join(this.#dataOf(id), name), "utf8")
      .split("\n")
      .slice(0, -1);
    return lines.map((line) => JSON.parse(line).value);
  }

  #dataOf(id: number): string {
    return join(this.#folder, String(id));
  }

  #urlOf(id: number, partition: number): string {
    return `http://127.0.0.1:${this.#ports[id - FIRST_ID]}/orders/${partition}`;
  }
}

/**
 * Takes three brokers through crashes, a freeze, a new disk, a rolling restart, growth, a
 * decommission and a failover.
 */
export async function liveWholeLife(
  context: Context,
  deployment: {
    url: string;
    createCluster(): Promise<string>;
    abortObject(id: number): Promise<void>;
  },
): Promise<void> {
  const { expect } = context;
  const fleet = await ExampleFleet.create(
    context,
    deployment.url,
    await deployment.createCluster(),
  );
  const { client } = fleet;
  const ids = [101, 102, 103];
  const untilHealthy = async (current = ids) => {
    await fleet.untilIsr(current);
    await fleet.untilWritten();
  };
  fleet.startWriting();
  await untilHealthy();

  for (const id of ids) {
    await fleet.stop(id, "SIGKILL");
    await untilHealthy(ids.filter((other) => other !== id));
    await fleet.start(id);
    await untilHealthy();
  }

  const frozen = (await fleet.leaderOf(0))!;
  fleet.signal(frozen, "SIGSTOP");
  // The deposed leader finds these requests when it continues.
  const waiting = Array.from({ length: 20 }, () => fleet.write(frozen, 0));
  await untilHealthy(ids.filter((id) => id !== frozen));
  fleet.signal(frozen, "SIGCONT");
  await Promise.all(waiting);
  await untilHealthy();

  await fleet.stop(102, "SIGKILL");
  fleet.wipe(102);
  await fleet.start(102);
  await untilHealthy();

  await fleet.restartInTurn(ids);
  await untilHealthy();

  await fleet.start(104);
  await fleet.shell("quorate rebalance --execute --wait --accept unknown-sizes");
  expect(fleet.logFiles(104)).toHaveLength(2);
  await fleet.shell("quorate broker decommission 101 --execute --wait --accept unknown-sizes");
  await expect.poll(() => fleet.logFiles(101), PATIENCE).toEqual([]);
  await fleet.stop(101, "SIGTERM");
  await client.brokers.unregister(101);
  const remaining = [102, 103, 104];
  await untilHealthy(remaining);

  const { leader_id: controller, leader_epoch: epoch } = (await client.quorum.get()).value;
  await deployment.abortObject(controller);
  await fleet.stop(103, "SIGKILL");
  await fleet.start(103);
  await untilHealthy(remaining);
  expect((await client.quorum.get()).value.leader_epoch).toBeGreaterThan(epoch);

  process.stdout.write(`${await fleet.verify(remaining)} acknowledged messages, none lost\n`);
}
