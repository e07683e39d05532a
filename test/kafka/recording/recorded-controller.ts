/** A single Apache controller that reports the response and the records of each request. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { freePorts } from "../../../host/ports.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import type { Release } from "../../harness/kafka/releases.ts";
import { SessionProcess } from "../../harness/kafka/session-process.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { APACHE_PROPERTIES } from "../differential/properties.ts";
import { TIMEOUT_MS } from "./run-program.ts";

export type Properties = Readonly<Record<string, string>>;

export interface KafkaRecord {
  /** Such as `ConfigRecord`. */
  readonly schema: string;
  readonly version: number;
  readonly hex: string;
  readonly data: Readonly<Record<string, unknown>>;
}

export interface Request {
  /** The name of the API, such as `updateFeatures`. */
  readonly api: string;
  readonly version: number;
  /** In Kafka's JSON form. Only fields at the top level can be left out. */
  readonly body: object;
  readonly isForwarded?: boolean;
}

interface Outcome<Answer> {
  /** In Kafka's JSON form; null if the release does not have this version of the API. */
  readonly answer: Answer;
  readonly records: readonly KafkaRecord[];
}

const ELECTION_TIMEOUT_MS = 60_000;
const NOT_CONTROLLER = /"errorCode":41\b/;

/** All controllers run in one JVM, because a recording needs almost a hundred new clusters. */
export class RecordedController {
  readonly #java: SessionProcess;
  readonly #folder = makeTestFolder("recording");
  readonly clusterId = randomKafkaId();

  private constructor(java: SessionProcess) {
    this.#java = java;
  }

  static async start(release: Release): Promise<RecordedController> {
    const options = { release, jvmFlags: ["-Xmx1g"] };
    const java = await SessionProcess.start("RecordedController.java", [], TIMEOUT_MS, options);
    return new RecordedController(java);
  }

  /**
   * Replaces the cluster with a new one, by default at the newest metadata.version, and returns its
   * bootstrap records. The controller has the ID 1.
   */
  async newCluster(
    properties: Properties = {},
    { level, features = [] }: { level?: string; features?: readonly string[] } = {},
  ): Promise<KafkaRecord[]> {
    const [port] = await freePorts(1);
    const folder = mkdtempSync(join(this.#folder.path, "controller-"));
    const file = join(folder, "server.properties");
    const lines = Object.entries({
      ...APACHE_PROPERTIES,
      "process.roles": "controller",
      "node.id": "1",
      "log.dirs": join(folder, "data"),
      listeners: `CONTROLLER://127.0.0.1:${port}`,
      "controller.listener.names": "CONTROLLER",
      "controller.quorum.bootstrap.servers": `127.0.0.1:${port}`,
      "controller.quorum.election.timeout.ms": "100",
      "broker.session.timeout.ms": "86400000",
      ...properties,
    }).map((entry) => entry.join("="));
    writeFileSync(file, lines.join("\n"));
    const format = ["format", "--standalone", "--config", file, `--cluster-id=${this.clusterId}`];
    if (level !== undefined) format.push("--release-version", level);
    for (const feature of features) format.push("--feature", feature);
    const { records } = (await this.#java.ask("start", {
      format,
      file,
      port,
    })) as Outcome<undefined>;
    return records.filter(({ schema }) => schema !== "RegisterControllerRecord");
  }

  /** Retries after NOT_CONTROLLER, because Kafka resigns when a request causes an exception. */
  async call<Answer = object | null>(request: Request): Promise<Outcome<Answer>> {
    const deadlineMs = Date.now() + ELECTION_TIMEOUT_MS;
    while (Date.now() < deadlineMs) {
      const outcome = (await this.#java.ask("call", { ...request })) as Outcome<Answer>;
      if (!NOT_CONTROLLER.test(JSON.stringify(outcome.answer))) return outcome;
      await setTimeout(20);
    }
    throw new Error(`The controller did not become active for ${JSON.stringify(request)}.`);
  }

  /** Sends a request that later ones rely on. Throws if the response contains an error. */
  async prepare<Answer>(request: Request): Promise<Outcome<Answer>> {
    const outcome = await this.call<Answer>(request);
    const answer = JSON.stringify(outcome.answer);
    if (outcome.answer === null || /"errorCode":[^0]/.test(answer)) {
      throw new Error(`Kafka has refused ${JSON.stringify(request)}: ${answer}`);
    }
    return outcome;
  }

  /** Sends a request with its header, but without its length. */
  async send(requestHex: string): Promise<{ responseHex: string; records: KafkaRecord[] }> {
    return (await this.#java.ask("send", { requestHex })) as never;
  }

  /** Registers and unfences a broker that supports every level of the given features. */
  async addBroker(brokerId: number, features: readonly string[]): Promise<void> {
    const { answer } = await this.prepare<{ brokerEpoch: number }>({
      api: "brokerRegistration",
      version: 4,
      body: {
        brokerId,
        clusterId: this.clusterId,
        incarnationId: randomKafkaId(),
        listeners: [{ name: "PLAINTEXT", host: "h", port: 9092, securityProtocol: 0 }],
        features: features.map((name) => ({
          name,
          minSupportedVersion: 0,
          maxSupportedVersion: 999,
        })),
        logDirs: [randomKafkaId()],
      },
    });
    const { brokerEpoch } = answer;
    const body = { brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch };
    await this.prepare({ api: "brokerHeartbeat", version: 1, body });
  }

  async close(): Promise<void> {
    await this.#java.close();
    this.#folder.remove();
  }
}

/** The feature levels that these records set, including metadata.version. */
export function levelsIn(records: readonly KafkaRecord[]): Record<string, number> {
  const levels = records.filter(({ schema }) => schema === "FeatureLevelRecord");
  return Object.fromEntries(levels.map(({ data }) => [data.name, data.featureLevel]));
}
