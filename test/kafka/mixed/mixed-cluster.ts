/** A mixed quorum on loopback with clients for both of its protocols. */

import { globSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../../src/protocol/apis.ts";
import { faultsIn, logDifferences } from "../../harness/kafka/mixed-logs.ts";
import {
  createMixedQuorum,
  type MixedQuorum,
  type MixedQuorumOptions,
} from "../../harness/kafka/mixed-quorum.ts";
import { describeQuorum } from "../../harness/side/kafka-side.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { testFolder } from "../../support/command.ts";

export const TIMEOUT_MS = 1_200_000;
export const PATIENTLY = { timeout: 180_000, interval: 200 };

export class MixedCluster {
  readonly quorum: MixedQuorum;

  private constructor(quorum: MixedQuorum) {
    this.quorum = quorum;
  }

  /** Starts no controller. A failed test prints the end of their output. */
  static async create(options: Omit<MixedQuorumOptions, "folder">): Promise<MixedCluster> {
    const quorum = await createMixedQuorum({ folder: testFolder(), ...options });
    const outputs: string[] = [];
    onTestFinished(async () => {
      await quorum.close();
      for (const { id, apache, quorate } of quorum.voters) {
        const problems = apache.logText().match(/^.*(ERROR|Exception).*$/gm) ?? [];
        outputs.push(`controller ${id}:`, ...problems.slice(-10), ...quorate.lines.slice(-30));
      }
    });
    onTestFailed(() => void process.stderr.write(`${outputs.join("\n")}\n`));
    return new MixedCluster(quorum);
  }

  http(id: number): QuorateClient {
    const { clusterId } = this.quorum;
    return new QuorateClient({ url: this.quorum.voter(id).quorate.baseUrl, clusterId });
  }

  async connect(): Promise<KafkaClient> {
    return KafkaClient.open((await this.quorum.leader()).quorate.port);
  }

  /** Sends a request to the leader. */
  async call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version?: number,
  ): Promise<ResponseOf<N>> {
    const client = await this.connect();
    return client.call(api, body, version).finally(() => client.close());
  }

  async startBroker(): Promise<SimulatedBroker> {
    const home = { clusterId: this.quorum.clusterId, connect: () => this.connect() };
    const broker = await SimulatedBroker.start(home, 101);
    onTestFinished(() => void broker.stop());
    return broker;
  }

  /** Creates a topic over Kafka's protocol, with retries after an election. */
  async createTopic(name: string): Promise<void> {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
    const create = async () =>
      (await this.call("createTopics", { topics, timeoutMs: 30_000 })).topics[0]?.errorCode;
    await expect.poll(create, PATIENTLY).toBeOneOf([0, TOPIC_ALREADY_EXISTS]);
  }

  async topicNames(id: number): Promise<string[]> {
    return (await this.http(id).topics.list().all()).map(({ topic_name: name }) => name).sort();
  }

  /** The files of the snapshots of an Apache controller, without that of its formatting. */
  apacheSnapshots(id: number): string[] {
    const cwd = join(this.quorum.voter(id).apache.dataFolder, "__cluster_metadata-0");
    return globSync("*.checkpoint", { cwd }).filter((name) => Number.parseInt(name, 10) > 0);
  }

  /** Waits until all voters have the committed log, and returns its end. */
  async untilCaughtUp(): Promise<number> {
    const describe = async () => {
      const client = await this.connect();
      return (await describeQuorum(client).finally(() => client.close()))!;
    };
    const { highWatermark } = await describe();
    const behind = async () =>
      (await describe()).currentVoters.filter(({ logEndOffset }) => logEndOffset < highWatermark);
    await expect.poll(behind, PATIENTLY).toEqual([]);
    return Number(highWatermark);
  }

  /** Kills the controllers. None has failed before, and the logs of the voters are equal. */
  async expectIntact(voterIds = this.quorum.voters.map(({ id }) => id)): Promise<void> {
    const endOffset = await this.untilCaughtUp();
    const voters = voterIds.map((id) => this.quorum.voter(id));
    for (const { kind, apache, quorate } of voters) {
      if (kind === "quorate") expect(quorate.events("controller-aborted")).toEqual([]);
      else expect(apache.isAlive).toBe(true);
    }
    await this.quorum.close();
    expect([...faultsIn(voters), ...logDifferences(voters, endOffset)]).toEqual([]);
  }
}

const TOPIC_ALREADY_EXISTS = 36;
