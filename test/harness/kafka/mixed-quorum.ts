/**
 * A quorum whose voters are any mix of Apache and Quorate controllers. Both kinds run from the same
 * properties and the same folder.
 */

import { dirname } from "node:path";
import { format } from "../../../host/controller/format/format.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import {
  type ControllersOptions,
  type HostedController,
  type PlannedControllers,
  planControllers,
} from "../controllers.ts";
import { describeQuorum } from "../side/kafka-side.ts";
import { waitUntil } from "./deadline.ts";
import { KafkaNode } from "./kafka-node.ts";

export type VoterKind = "apache" | "quorate";

export interface MixedQuorumOptions extends Omit<ControllersOptions, "ids"> {
  /** The kind of each voter. Their ids begin with 1. */
  readonly kinds: readonly VoterKind[];
  /**
   * The release of the Apache controllers, such as `4.3.1`. Both kinds are formatted with its
   * metadata.version.
   */
  readonly version: string;
  readonly jvmFlags?: readonly string[];
}

const LEADER_TIMEOUT_MS = 180_000;

/** One voter. `kind` selects which of its two programs `start` runs. */
export class MixedVoter {
  readonly id: number;
  kind: VoterKind;
  readonly apache: KafkaNode;
  /** Also has the address, the ports, the properties file and the metadata directory of both. */
  readonly quorate: HostedController;

  constructor(kind: VoterKind, apache: KafkaNode, quorate: HostedController) {
    this.id = quorate.id;
    this.kind = kind;
    this.apache = apache;
    this.quorate = quorate;
  }

  /**
   * Does not wait until an Apache controller listens: it reports its start only when the quorum has
   * a leader.
   */
  start(): Promise<void> {
    return this.kind === "apache" ? this.apache.start() : this.quorate.start();
  }

  /** SIGTERM, and waits for the exit. */
  async stop(): Promise<void> {
    await (this.kind === "apache" ? this.apache.stop() : this.quorate.stop());
  }

  /** SIGKILL, and waits for the exit. */
  async kill(): Promise<void> {
    await Promise.all([this.apache.kill(), this.quorate.stop("SIGKILL")]);
  }
}

export class MixedQuorum {
  readonly clusterId: string;
  /** `host:port,…` of all voters. */
  readonly bootstrap: string;
  /** With this property a broker finds the controllers. */
  readonly brokerProperties: Readonly<Record<string, string>>;
  readonly voters: readonly MixedVoter[];

  constructor(options: MixedQuorumOptions, plan: PlannedControllers) {
    const { clusterId, bootstrap } = plan;
    this.clusterId = clusterId;
    this.bootstrap = bootstrap;
    this.brokerProperties = options.isStatic
      ? { "controller.quorum.voters": plan.voters }
      : { "controller.quorum.bootstrap.servers": bootstrap };
    this.voters = plan.controllers.map((controller, index) => {
      const apache = new KafkaNode({
        name: `controller-${controller.id}`,
        version: options.version,
        folder: dirname(controller.file),
        clusterId,
        host: controller.host,
        formatArgs: formatArgsOf(plan.formatOptions),
        properties: plan.properties.get(controller.id) ?? {},
        ...(options.jvmFlags && { jvmFlags: options.jvmFlags }),
      });
      return new MixedVoter(options.kinds[index] ?? "apache", apache, controller);
    });
  }

  voter(id: number): MixedVoter {
    const voter = this.voters[id - 1];
    if (voter === undefined) throw new Error(`Cannot find controller ${id}.`);
    return voter;
  }

  /** Starts all voters, and waits until the Apache controllers serve requests. */
  async start(): Promise<void> {
    await Promise.all(this.voters.map((voter) => voter.start()));
    const apache = this.voters.filter(({ kind }) => kind === "apache");
    await Promise.all(apache.map((voter) => voter.apache.waitRunning(LEADER_TIMEOUT_MS)));
  }

  /**
   * Waits for a leader that has committed in its epoch. Needs PLAINTEXT listeners on loopback, and
   * no suspended voter.
   */
  async leader(): Promise<MixedVoter> {
    return waitUntil("a voter leads", LEADER_TIMEOUT_MS, async () => {
      const leads = await Promise.all(this.voters.map(({ quorate }) => isLeader(quorate.port)));
      return this.voters[leads.indexOf(true)];
    });
  }

  /** Restarts leaders until a voter of this kind leads. */
  async elect(kind: VoterKind): Promise<MixedVoter> {
    for (;;) {
      const leader = await this.leader();
      if (leader.kind === kind) return leader;
      await leader.stop();
      await this.leader();
      await leader.start();
      if (leader.kind === "apache") await leader.apache.waitRunning();
    }
  }

  /** Kills all voters. The folder stays. */
  async close(): Promise<void> {
    await Promise.all(this.voters.map((voter) => voter.kill()));
  }
}

/**
 * Writes the properties of a quorum, and formats its Quorate voters. An Apache voter is formatted
 * at its first start.
 */
export async function createMixedQuorum(options: MixedQuorumOptions): Promise<MixedQuorum> {
  const releaseVersion = options.version.split(".").slice(0, 2).join(".");
  const plan = await planControllers({
    ...options,
    ids: options.kinds.map((_, index) => index + 1),
    format: { releaseVersion, isStorageTool: true, ...options.format },
  });
  const quorum = new MixedQuorum(options, plan);
  for (const { kind, quorate } of quorum.voters) {
    if (kind === "quorate")
      await format({ ...plan.formatOptions, config: quorate.file }, () => undefined);
  }
  return quorum;
}

function formatArgsOf(options: PlannedControllers["formatOptions"]): string[] {
  const { standalone, initialControllers, releaseVersion, addScram = [] } = options;
  return [
    ...(standalone ? ["--standalone"] : []),
    ...(initialControllers === undefined ? [] : ["--initial-controllers", initialControllers]),
    ...(releaseVersion === undefined ? [] : ["--release-version", releaseVersion]),
    ...addScram.flatMap((credential) => ["--add-scram", credential]),
  ];
}

async function isLeader(port: number): Promise<boolean> {
  let client: KafkaClient | undefined;
  try {
    client = await KafkaClient.open(port);
    const partition = await describeQuorum(client);
    return partition?.errorCode === 0 && partition.highWatermark > 0n;
  } catch {
    return false;
  } finally {
    client?.close();
  }
}
