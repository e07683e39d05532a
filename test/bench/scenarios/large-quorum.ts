/**
 * Three controller processes with simulated brokers, and the means to bring them into a state and
 * to wait for its end.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { errorName } from "../../../src/base/error-code.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../../src/protocol/apis.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { Cluster } from "../../harness/side/cluster.ts";
import { describeQuorum, type Member } from "../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import {
  type QuorateSide,
  type QuorateSideOptions,
  startQuorate,
} from "../../harness/side/quorate-side.ts";
import { untilLevel } from "../level.ts";

export const BROKERS = [101, 102, 103] as const;

const GIVE_UP_MS = 120_000;
/** Fencing 100 brokers with 100,000 topics takes several minutes on a slow machine. */
const GIVE_UP_MS_PER_BROKER = 6000;
const POLL_MS = 200;
/** Longer than the interval of the periodic tasks and of the checks of broker sessions. */
const QUIET_MS = 1500;

/**
 * Shortens the waits for expired sessions and periodic elections. The timeouts of the quorum have
 * their defaults.
 */
const PROPERTIES = {
  "broker.session.timeout.ms": "4000",
  "leader.imbalance.check.interval.seconds": "1",
  "unclean.leader.election.interval.ms": "1000",
};

export class LargeQuorum {
  readonly side: QuorateSide;
  readonly cluster: Cluster;
  readonly image: PartitionImage;
  /** The number of topics, each with one partition, once they are created. */
  readonly topics: number;
  readonly #events: ReadonlySet<string>;
  #prefix = "";

  private constructor(side: QuorateSide, cluster: Cluster, topics: number, events: Set<string>) {
    this.side = side;
    this.cluster = cluster;
    this.image = new PartitionImage(side);
    this.topics = topics;
    this.#events = events;
  }

  /** Starts a quorum with three brokers and without topics. */
  static async start(topics: number, options: QuorateSideOptions): Promise<LargeQuorum> {
    const events = new Set<string>();
    const side = await startQuorate({
      ...options,
      properties: { ...PROPERTIES, ...options.properties },
      onLine: (_, line) => events.add(/^{"event":"([\w-]+)"/.exec(line)?.[1] ?? ""),
    });
    return new LargeQuorum(side, await Cluster.on(side), topics, events);
  }

  async createTopics(): Promise<void> {
    // Once a controller has a snapshot, it refers a fetch from offset 0 to that.
    await this.image.catchUp();
    this.#prefix = await this.cluster.createTopics(this.topics);
  }

  /** The names of the first topics, at most `limit`. */
  names(limit: number): string[] {
    return Array.from({ length: Math.min(limit, this.topics) }, (_, i) => `${this.#prefix}-${i}`);
  }

  /** Sends a request to the active controller, on a connection of its own. */
  async call<N extends ApiName>(api: N, body: RequestInit<N>): Promise<ResponseOf<N>> {
    const client = await this.cluster.connect();
    return await client.call(api, body).finally(() => client.close());
  }

  async followers(): Promise<Member[]> {
    const { id } = await this.cluster.active();
    return this.side.members.filter((member) => member.id !== id);
  }

  /**
   * Ends the heartbeats of brokers, and waits until they have left all partitions that have another
   * replica.
   */
  async fail(brokerIds: readonly number[]): Promise<void> {
    await Promise.all(brokerIds.map((id) => this.cluster.broker(id).stop()));
    if (brokerIds.length === this.cluster.brokerIds.length) {
      const timeoutMs = Math.max(GIVE_UP_MS, GIVE_UP_MS_PER_BROKER * brokerIds.length);
      await this.image.untilLeaderless((count) => count === this.topics, timeoutMs);
    } else for (const id of brokerIds) await this.untilOutOfSync(id);
  }

  /** Waits until a broker with a replica of every partition is in no ISR. */
  untilOutOfSync(brokerId: number): Promise<void> {
    return until(`broker ${brokerId} leaves its ISRs`, async () => {
      await this.image.catchUp();
      return this.image.outOfSync(brokerId) === this.topics;
    });
  }

  /** Waits until any controller has logged an event of this kind. */
  untilLogged(event: string): Promise<void> {
    return until(event, async () => this.#events.has(event));
  }

  /** Waits until the log has stopped growing, and all running voters have it. */
  async untilQuiet(): Promise<void> {
    await until("the log stops growing", async () => {
      const before = await this.endOffset();
      await sleep(QUIET_MS);
      return (await this.endOffset()) === before;
    });
    if (this.side.members.every(({ pid }) => pid !== null)) await untilLevel(this.side);
  }

  /** The end of the leader's log, committed or not. */
  async endOffset(): Promise<number> {
    const client = await this.cluster.connect();
    const partition = await describeQuorum(client).finally(() => client.close());
    return Math.max(...(partition?.currentVoters ?? []).map((voter) => Number(voter.logEndOffset)));
  }
}

/** Polls a condition. Throws if it does not hold within two minutes. */
export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  await waitUntil(what, GIVE_UP_MS, holds, POLL_MS);
}

/** How to bring a quorum into a state that causes much work. */
export interface QuorumState extends QuorateSideOptions {
  /** True when `prepare` creates the topics, or the state needs none. */
  readonly isEmpty?: boolean;
  /** Leader changes during this are not counted. */
  prepare?(quorum: LargeQuorum): Promise<void>;
  happens(quorum: LargeQuorum): Promise<unknown>;
}

/** Throws when one of the results is an error. */
export function accept(results: readonly { readonly errorCode: number }[]): void {
  const refused = results.find(({ errorCode }) => errorCode !== 0);
  if (refused !== undefined) throw new Error(`refused: ${errorName(refused.errorCode)}`);
}
