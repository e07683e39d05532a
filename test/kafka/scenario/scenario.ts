/**
 * A run of the scenario against one quorum: its chapters run tools, stop and start nodes, and wait
 * for records. The transcript has the output of each tool and the records that each step caused.
 */

import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { parseQuorumReplication, parseQuorumStatus } from "../../harness/kafka/tool-output.ts";
import type { ToolSession } from "../../harness/kafka/tool-session.ts";
import type { ToolName } from "../../harness/kafka/tools.ts";
import {
  BROKER_IDS,
  type BrokerId,
  type BrokerPorts,
  createBrokers,
  PASSWORDS,
  type ScenarioBroker,
} from "./brokers.ts";
import type { Controllers } from "./controllers.ts";
import { type LoggedRecord, MetadataLog } from "./metadata-log.ts";
import { PartitionStates } from "./partition-states.ts";

/** The stock tools by the names of their scripts. */
export const TOOLS = {
  "kafka-acls": "AclCommand",
  "kafka-cluster": "ClusterTool",
  "kafka-configs": "ConfigCommand",
  "kafka-console-consumer": "ConsoleConsumer",
  "kafka-console-producer": "ConsoleProducer",
  "kafka-delegation-tokens": "DelegationTokenCommand",
  "kafka-dump-log": "DumpLogSegments",
  "kafka-features": "FeatureCommand",
  "kafka-leader-election": "LeaderElectionCommand",
  "kafka-metadata-quorum": "MetadataQuorumCommand",
  "kafka-metadata-shell": "MetadataShell",
  "kafka-producer-perf-test": "ProducerPerformance",
  "kafka-reassign-partitions": "ReassignPartitionsCommand",
  "kafka-storage": "StorageTool",
  "kafka-topics": "TopicCommand",
} as const satisfies Record<string, ToolName>;

export type Script = keyof typeof TOOLS;

/** The servers that a tool connects to. */
export type ToolTarget =
  BrokerId | "controllers" | "files" | { readonly broker: BrokerId; readonly user: string };

export interface RunOptions {
  /** Standard input of the tool. */
  readonly input?: string;
  /** The order of its records is random; the default depends on the tool. */
  readonly anyOrder?: boolean;
  /** The step also includes the reassignments that it causes. */
  readonly isFollowed?: boolean;
  /** Whether the output is up to date; if not, the tool runs again. */
  readonly isReady?: (stdout: string) => boolean;
}

/** A step with its result. */
export interface Step {
  readonly chapter: string;
  /** The target and the command line with placeholders, or an action on a node. */
  readonly title: string;
  readonly script: Script | null;
  readonly target: ToolTarget | null;
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The order of its records depends on timing or on hashes of random ids. */
  readonly anyOrder: boolean;
  /**
   * Number of records in the log at the end of the step; its records start at the end of the
   * previous step.
   */
  readonly endRecord: number;
}

/** Tools that handle many items at once, which the tools or the controllers keep in hash sets. */
const IN_ANY_ORDER: ReadonlySet<Script> = new Set([
  "kafka-acls",
  "kafka-leader-election",
  "kafka-reassign-partitions",
]);
/**
 * A broker reports a record as applied shortly before its ACLs, quotas, credentials and tokens take
 * effect: commands that read these run until they print the same twice.
 */
const READ = /^kafka-(acls|configs|delegation-tokens|topics) .*--(list|describe)/;
const STEP_TIMEOUT_MS = 60_000;
const SMALL_LAG = 10;
const CONTROL_TYPES = new Set(["leaderChange", "kraftVersion", "kraftVoters"]);

export class Scenario {
  readonly controllers: Controllers;
  readonly brokers: ReadonlyMap<number, ScenarioBroker>;
  readonly folder: string;
  readonly log: MetadataLog;
  readonly steps: Step[] = [];
  chapter = "";
  readonly #tools: ToolSession;
  readonly #words = new Map<string, string>();

  private constructor(
    controllers: Controllers,
    brokers: ReadonlyMap<number, ScenarioBroker>,
    folder: string,
    tools: ToolSession,
  ) {
    this.controllers = controllers;
    this.brokers = brokers;
    this.folder = folder;
    this.log = new MetadataLog(controllers.logBytesFrom);
    this.#tools = tools;
    this.file("plain.properties", "");
    for (const [user, password] of Object.entries(PASSWORDS)) {
      this.file(`${user}.properties`, saslClient(user, password).join("\n"));
    }
  }

  /** Creates the configurations of the brokers; `startBrokers()` starts them. */
  static async create(
    controllers: Controllers,
    ports: Readonly<Record<BrokerId, BrokerPorts>>,
    folder: string,
    tools: ToolSession,
  ): Promise<Scenario> {
    mkdirSync(folder, { recursive: true });
    const brokers = await createBrokers(controllers, ports, folder);
    const scenario = new Scenario(controllers, brokers, folder, tools);
    for (const [id, { broker }] of brokers) {
      scenario.word(`configuration of ${id}`, join(broker.dataFolder, "../server.properties"));
    }
    return scenario;
  }

  /** Starts the brokers one after another, so that they register in the order of their ids. */
  async startBrokers(): Promise<void> {
    for (const id of BROKER_IDS) await this.startBroker(id);
  }

  /** Runs a Kafka script, such as `kafka-topics --list`. `{name}` stands for the path of a file. */
  async run(target: ToolTarget, line: string, options: RunOptions = {}): Promise<Step> {
    const { script, args } = this.command(target, line);
    // Tools send requests to any broker of the cluster, so all of them must be up to date.
    if (typeof target === "object" || typeof target === "number") await this.#untilAllApplied();
    const isReady = options.isReady ?? (READ.test(line) ? repeats() : () => true);
    const result = await waitUntil(`${line} is ready`, STEP_TIMEOUT_MS, async () => {
      const attempt = await this.#tools.run(TOOLS[script], args, options);
      return isReady(attempt.stdout) ? attempt : undefined;
    });
    if (options.isFollowed === true) await this.#untilPartitionsSettle();
    return await this.#done({
      title: `${doorName(target)}> ${line}`,
      script,
      target,
      anyOrder: options.anyOrder ?? IN_ANY_ORDER.has(script),
      ...result,
    });
  }

  /** The script, and the arguments that `run` passes to it. */
  command(target: ToolTarget, line: string): { readonly script: Script; readonly args: string[] } {
    const [script, ...words] = line.match(/(?:\{[^}]*\}|\S)+/g) as [Script, ...string[]];
    const args = words.map((word) => word.replace(/\{([^}]+)\}/g, (_, name) => this.#word(name)));
    // This tool has the connection options before the subcommand, the others after it.
    const at = this.#targetArgs(target);
    return { script, args: script === "kafka-cluster" ? [...args, ...at] : [...at, ...args] };
  }

  /** Performs an action on a node and records it as a step. */
  async act(title: string, action: () => Promise<void>): Promise<void> {
    await action();
    const nothing = { exitCode: null, stdout: "", stderr: "", anyOrder: true };
    await this.#done({ title, script: null, target: null, ...nothing });
  }

  /** Writes a file that commands refer to as `{name}`. */
  file(name: string, content: string): void {
    const path = join(this.folder, name);
    writeFileSync(path, content);
    this.word(name, path);
  }

  /** Defines the placeholder `{name}`. */
  word(name: string, meaning: string): void {
    this.#words.set(name, meaning);
  }

  /** Lets `user` authenticate with a delegation token. */
  token(user: string, id: string, hmac: string): void {
    const login = "org.apache.kafka.common.security.scram.ScramLoginModule";
    this.file(
      `${user}.properties`,
      [
        "security.protocol=SASL_PLAINTEXT",
        "sasl.mechanism=SCRAM-SHA-256",
        `sasl.jaas.config=${login} required username="${id}" password="${hmac}" tokenauth="true";`,
      ].join("\n"),
    );
  }

  /**
   * Copies the metadata log of the controllers and of each broker when all of them are complete,
   * because running nodes lock their files.
   */
  async exportLogs(): Promise<void> {
    await this.#untilAllApplied();
    const segment = "00000000000000000000.log";
    for (const name of ["controllers", ...BROKER_IDS]) {
      const folder = join(this.folder, `log-of-${name}`);
      mkdirSync(folder);
      this.word(`log of ${name}`, join(folder, segment));
    }
    writeFileSync(this.#word("log of controllers"), this.log.bytes);
    for (const [id, { broker }] of this.brokers) {
      const replica = join(broker.dataFolder, "__cluster_metadata-0", segment);
      copyFileSync(replica, this.#word(`log of ${id}`));
    }
  }

  #word(name: string): string {
    const meaning = this.#words.get(name);
    if (meaning === undefined) throw new Error(`there is no {${name}}`);
    return meaning;
  }

  broker(id: number): ScenarioBroker {
    const found = this.brokers.get(id);
    if (found === undefined) throw new Error(`there is no broker ${id}`);
    return found;
  }

  /** Waits until the log fulfils a condition. */
  async until(what: string, check: (records: readonly LoggedRecord[]) => boolean): Promise<void> {
    await waitUntil(`${this.controllers.name}: ${what}`, STEP_TIMEOUT_MS, async () => {
      await this.log.advance();
      return check(this.log.records);
    });
  }

  /**
   * Starts a broker and waits until it is in its ISRs. That is one step, because it can join them
   * right after its unfencing.
   */
  async startBroker(id: number): Promise<void> {
    await this.act(`start broker ${id}`, async () => {
      const { broker } = this.broker(id);
      const before = await this.log.advance();
      await broker.start();
      await broker.waitRunning();
      await this.#untilFencing(id, -1, before);
      await this.#untilPartitionsSettle();
    });
  }

  /** Kills a broker and waits until it is fenced. */
  async killBroker(id: number): Promise<void> {
    await this.act(`kill broker ${id}`, async () => {
      const before = await this.log.advance();
      await this.broker(id).broker.kill();
      await this.#untilFencing(id, 1, before);
    });
  }

  /** Starts a controlled shutdown of a broker and waits until it is fenced. */
  async stopBroker(id: number): Promise<void> {
    await this.act(`controlled shutdown of broker ${id}`, async () => {
      const before = await this.log.advance();
      await this.broker(id).broker.stop();
      await this.#untilFencing(id, 1, before);
    });
  }

  /** The id of the active controller, as the tool reports it. */
  async activeId(): Promise<number> {
    return parseQuorumStatus(await this.#describeQuorum("--status")).leaderId;
  }

  /** Waits until the active controller reports that these nodes have the whole log. */
  async untilCaughtUp(ids: readonly number[]): Promise<void> {
    await waitUntil(`nodes ${ids.join()} have caught up`, STEP_TIMEOUT_MS, async () => {
      const lines = parseQuorumReplication(await this.#describeQuorum("--replication"));
      return ids.every((id) => lines.some(({ nodeId, lag }) => nodeId === id && lag < SMALL_LAG));
    });
  }

  async #describeQuorum(what: string): Promise<string> {
    const args = [...this.#targetArgs("controllers"), "describe", what];
    return (await this.#tools.run("MetadataQuorumCommand", args)).stdout;
  }

  async close(): Promise<void> {
    await Promise.all([...this.brokers.values()].map(({ broker }) => broker.kill()));
    await this.controllers.close();
  }

  /**
   * Waits until the ISR of every partition contains all its live replicas, and no reassignment is
   * in progress.
   */
  async #untilPartitionsSettle(): Promise<void> {
    const alive = [...this.brokers].filter(([, { broker }]) => broker.isAlive).map(([id]) => id);
    await this.until("every partition is settled", (records) =>
      PartitionStates.of(records).areSettled(alive),
    );
  }

  async #untilFencing(brokerId: number, fenced: 1 | -1, before: number): Promise<void> {
    await this.until(`${fenced === 1 ? "fenced" : "unfenced"} broker ${brokerId}`, (records) =>
      records
        .slice(before)
        .some(
          ({ type, data }) =>
            type === "brokerRegistrationChange" &&
            data.brokerId === brokerId &&
            data.fenced === fenced,
        ),
    );
  }

  #targetArgs(target: ToolTarget): string[] {
    if (target === "files") return [];
    if (target === "controllers") {
      return ["--bootstrap-controller", this.controllers.addresses.join(",")];
    }
    if (typeof target === "number")
      return ["--bootstrap-server", `127.0.0.1:${this.broker(target).ports.plain}`];
    const { broker, user } = target;
    return [
      "--bootstrap-server",
      `127.0.0.1:${this.broker(broker).ports.sasl}`,
      "--command-config",
      this.#word(`${user}.properties`),
    ];
  }

  /** A broker learns of a commit shortly after the client does; this delay is not a difference. */
  async #untilApplied(id: number): Promise<void> {
    await this.log.advance();
    const target = this.log.records.findLast(({ type }) => !CONTROL_TYPES.has(type))?.offset ?? 0;
    const client = await KafkaClient.open(this.broker(id).ports.plain);
    const software = { clientSoftwareName: "scenario", clientSoftwareVersion: "1" };
    try {
      await waitUntil(
        `broker ${id} has applied ${target}`,
        STEP_TIMEOUT_MS,
        async () => {
          const answer = await client.call("apiVersions", software, 3);
          return Number(answer.finalizedFeaturesEpoch) >= target;
        },
        10,
      );
    } finally {
      await client.close();
    }
  }

  async #untilAllApplied(): Promise<void> {
    for (const [id, { broker }] of this.brokers) if (broker.isAlive) await this.#untilApplied(id);
  }

  async #done(step: Omit<Step, "chapter" | "endRecord">): Promise<Step> {
    const done = { ...step, chapter: this.chapter, endRecord: await this.log.advance() };
    this.steps.push(done);
    return done;
  }
}

export function doorName(target: ToolTarget): string {
  return typeof target === "object" ? `${target.user}@${target.broker}` : String(target);
}

/** Returns a function that tells whether a text equals the previous one. */
function repeats(): (text: string) => boolean {
  let last: string | undefined;
  return (text) => {
    const isSame = text === last;
    last = text;
    return isSame;
  };
}

function saslClient(user: string, password: string): string[] {
  const login = "org.apache.kafka.common.security.plain.PlainLoginModule";
  return [
    "security.protocol=SASL_PLAINTEXT",
    "sasl.mechanism=PLAIN",
    `sasl.jaas.config=${login} required username="${user}" password="${password}";`,
  ];
}
