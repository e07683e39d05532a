/** A quorum that is measured over the Kafka protocol: three processes of Quorate or Apache. */

import { setTimeout as sleep } from "node:timers/promises";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import type { ErrorName } from "../../../src/base/error-code.ts";
import type { KafkaSideName } from "../sample.ts";
import { withTimeout } from "../wait.ts";

/** A controller process. */
export interface Member {
  readonly id: number;
  readonly port: number;
  /** Null while it is not running. */
  readonly pid: number | null;
  kill(): Promise<void>;
  /** Restarts it; may resolve before it serves requests. */
  start(): Promise<void>;
}

export interface KafkaSide {
  readonly name: KafkaSideName;
  readonly clusterId: string;
  readonly members: readonly Member[];
  /**
   * Restarts a member with an inspector and returns the inspector port. Null when the side has
   * none.
   */
  readonly restartInspected: ((member: Member) => Promise<number>) | null;
  close(): Promise<void>;
}

const ASK_TIMEOUT_MS = 500;
const FIND_TIMEOUT_MS = 180_000;
const ELECTION_TIMEOUT_MS = 30_000;
const NO_EPOCH = -1;
const MAX_TRIES = 5;
const RETRY_MS = 200;
const NOT_CONTROLLER: ErrorName = "NOT_CONTROLLER";

/**
 * The leader. If several members claim to lead, it is the one with the newest epoch: a member that
 * was stopped does not know of later elections.
 */
export async function activeMember(side: KafkaSide): Promise<Member> {
  return (await leaderOf(side)).member;
}

/** What the search for the leader needs. */
type Address = Pick<Member, "port" | "pid">;
interface Reachable<M extends Address> {
  readonly name: KafkaSideName;
  readonly members: readonly M[];
}

export interface Leader<M = Member> {
  readonly member: M;
  readonly epoch: number;
}

/** The leader, as `activeMember` finds it, and its epoch. */
export async function leaderOf<M extends Address>(
  side: Reachable<M>,
  withinMs = FIND_TIMEOUT_MS,
): Promise<Leader<M>> {
  const startMs = performance.now();
  while (performance.now() < startMs + withinMs) {
    // On a busy machine no response may arrive within the first timeout.
    const timeoutMs = Math.max(ASK_TIMEOUT_MS, (performance.now() - startMs) / 4);
    const running = side.members.filter(({ pid }) => pid !== null);
    if (running.length === 0) throw new Error(`No controller of ${side.name} runs`);
    const epochs = await Promise.all(
      running.map((member) => withTimeout(timeoutMs, ownEpoch(member), null)),
    );
    const newest = Math.max(...epochs.map((epoch) => epoch ?? NO_EPOCH));
    const member = running[epochs.indexOf(newest)];
    if (member !== undefined) return { member, epoch: newest };
    await sleep(10);
  }
  throw new Error(`Cannot find the active controller of ${side.name}`);
}

/**
 * Runs a measurement on the active controller. After a failover during the measurement it is
 * repeated on the new leader.
 */
export async function duringOneLeadership<T>(
  side: KafkaSide,
  measure: (active: Member) => Promise<T>,
): Promise<T> {
  for (let left = MAX_TRIES; left > 0; left--) {
    const { member, epoch } = await leaderOf(side);
    const hasMoved = async (): Promise<boolean> => {
      return (await leaderOf(side, ELECTION_TIMEOUT_MS)).epoch !== epoch;
    };
    try {
      const result = await measure(member);
      if (!(await hasMoved())) return result;
    } catch (error) {
      // A controller that was just elected or deposed may claim to lead and still refuse requests.
      const isRefused = (error as Error).message.includes(NOT_CONTROLLER);
      // Without a new leader the first error is more useful.
      if (!isRefused && !(await hasMoved().catch(() => false))) throw error;
      await sleep(RETRY_MS);
    }
  }
  throw new Error(`The leadership of ${side.name} moved ${MAX_TRIES} times while it was measured`);
}

/** A connection to the active controller. */
export async function connectActive(
  side: Reachable<Address>,
  withinMs?: number,
): Promise<KafkaClient> {
  return KafkaClient.open((await leaderOf(side, withinMs)).member.port);
}

/** The epoch in which a member claims to lead; null when it does not. */
async function ownEpoch({ port }: Address): Promise<number | null> {
  const client = await KafkaClient.open(port);
  try {
    const partition = await describeQuorum(client);
    return partition?.errorCode === 0 ? partition.leaderEpoch : null;
  } finally {
    client.close();
  }
}

/** The state of the metadata partition at the other end of a connection. */
export async function describeQuorum(client: KafkaClient) {
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  return (await client.call("describeQuorum", { topics }, 1)).topics[0]?.partitions[0];
}
