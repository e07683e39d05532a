/**
 * One cluster in the limited isolate, and the loads that need the most memory. A busy machine can
 * break off any request, so all of them are retried.
 */

import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { runCommand } from "../hosted-cluster.ts";
import { PatientBroker } from "./patient-broker.ts";
import type { Run } from "./under-limit.ts";

const FIRST_BROKER_ID = 100;
const PARTITIONS_PER_TOPIC = 5000;
const WRITERS = 4;
const PATIENCE = { timeoutMs: 1_200_000, tryTimeoutMs: 120_000, maxTries: 1000 };
const MAX_TRIES = 20;
const RETRY_MS = 1000;
const POLL_MS = 250;

export function times<T>(length: number, work: (index: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length }, (_, index) => work(index)));
}

export class LoadedCluster {
  readonly client: QuorateClient;
  readonly #run: Run;
  readonly #token: string;
  readonly #brokers: PatientBroker[] = [];
  /** Only the partitions and topics that `grow` has created. */
  #partitions = 0;
  #topics = 0;

  /** Creates a cluster with three controllers. */
  static async create(run: Run, name: string): Promise<LoadedCluster> {
    const { url, bootstrapToken: token } = run.isolate;
    const owner = new QuorateClient({ url, token, ...PATIENCE });
    const { value } = await owner.cluster.create({ name }, { signal: run.signal });
    return new LoadedCluster(run, name, value.access_token ?? "");
  }

  /** `token` belongs to the administrator of an existing cluster. */
  constructor(run: Run, name: string, token: string) {
    this.client = new QuorateClient({ url: run.isolate.url, cluster: name, token, ...PATIENCE });
    this.#run = run;
    this.#token = token;
  }

  /** Starts HTTP brokers all at once, and creates partitions with three replicas on them. */
  async grow({ brokers, partitions }: { brokers: number; partitions: number }): Promise<void> {
    const { client } = this;
    const { signal, fail } = this.#run;
    const access = { client, token: this.#token, clusterId: await client.cluster.id({ signal }) };
    const firstId = FIRST_BROKER_ID + this.#brokers.length;
    for (let index = 0; index < brokers; index++) {
      const broker = new PatientBroker(firstId + index, access, signal);
      this.#brokers.push(broker);
      broker.run().catch(fail);
    }
    await this.untilCurrent();

    const replicasOf = (id: number) => [0, 1, 2].map((next) => firstId + ((id + next) % brokers));
    const total = this.#partitions + partitions;
    await times(WRITERS, async () => {
      while (this.#partitions < total) {
        const length = Math.min(PARTITIONS_PER_TOPIC, total - this.#partitions);
        this.#partitions += length;
        const topic = {
          topic_name: `topic-${this.#topics++}`,
          replicas_assignments: Object.fromEntries(
            Array.from({ length }, (_, id) => [id, replicasOf(id)]),
          ),
        };
        await client.topics.create(topic, { signal });
      }
    });
    await this.untilCurrent();
  }

  /** Waits until each HTTP broker has the newest metadata, and uses its WebSocket unless fenced. */
  async untilCurrent(): Promise<void> {
    const caller = await this.#retry(() => this.client.caller({ signal: this.#run.signal }));
    const offset = caller.offset ?? 0;
    for (const broker of this.#brokers)
      await this.#until(() => broker.offset >= offset && (broker.usesSocket || broker.wantsFence));
    const replicas = this.#brokers.reduce((sum, broker) => sum + broker.partitions.size, 0);
    this.#run.expect(replicas).toBe(3 * this.#partitions);
  }

  /** Fences the newest HTTP broker, which changes each of its partitions. */
  async fenceBroker(): Promise<void> {
    const broker = this.#brokers.at(-1)!;
    broker.wantsFence = true;
    await this.#until(async () => {
      const { value } = await this.client.cluster.counts({ signal: this.#run.signal });
      return value.under_replicated_partitions >= broker.partitions.size;
    });
    await this.untilCurrent();
  }

  /** Runs the largest reads together: images, lists, a plan and the download of a backup. */
  async readEverything(): Promise<void> {
    const { client } = this;
    const options = { signal: this.#run.signal };
    const [images] = await Promise.all([
      times(2, () => this.#countPartitions()),
      times(5, () => this.#retry(() => client.partitions.list("topic-0", options).all())),
      this.#retry(() => client.operations.plan({ goal: "rebalance" }, options).first()),
      this.#retry(() => buffer(client.backups.download(options))),
    ]);
    this.#run.expect(images).toEqual([this.#partitions, this.#partitions]);
  }

  /**
   * Runs the scheduled backup, and restores the file of the cluster `default`, which must be this
   * one, as another cluster of the same isolate.
   */
  async backUpAndRestore(): Promise<void> {
    const { isolate, signal, expect } = this.#run;
    const file = await this.#retry(isolate.backUp);
    const target = `--url ${isolate.url} --cluster restored`;
    const line = `restore ${file} ${target} --accept unverified,source-running --execute`;
    const restored = await this.#retry(async () => {
      const command = runCommand(line, { BOOTSTRAP_TOKEN: isolate.bootstrapToken });
      signal.addEventListener("abort", () => command.child.kill("SIGKILL"));
      const { status, stdout, stderr } = await command;
      if (status !== 0) throw new Error(`The restore has failed: ${stderr}`);
      return new LoadedCluster(this.#run, "restored", stdout.trim());
    });
    expect(await restored.#countPartitions()).toBe(this.#partitions);
    await this.#retry(async () => {
      const { voters } = (await restored.client.quorum.verify({ signal })).value;
      expect(voters.map(({ state }) => state)).toEqual(["equal", "equal", "equal"]);
    });
  }

  /** Reads the whole image, and counts the partitions of the topics that `grow` creates. */
  #countPartitions(): Promise<number> {
    return this.#retry(async () => {
      let count = 0;
      for await (const item of this.client.log.image({ signal: this.#run.signal }))
        if (item.type === "PARTITION" && item.topic_name.startsWith("topic-")) count += 1;
      return count;
    });
  }

  async #until(isReached: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isReached())) await sleep(POLL_MS, undefined, { signal: this.#run.signal });
  }

  async #retry<T>(attempt: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await attempt();
      } catch (error) {
        if (tries === MAX_TRIES) throw error;
        await sleep(RETRY_MS, undefined, { signal: this.#run.signal });
      }
    }
  }
}
