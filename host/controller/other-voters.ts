// Decides whether a self-hosted controller may give up its damaged database. `StorageGuard` does
// that only if a majority is intact without this controller. The host cannot see the other voters'
// files, so it asks the leader which voters are keeping up. While no leader answers, the database
// stays where it is.

import { setTimeout as wait } from "node:timers/promises";
import { ErrorCode } from "../../src/base/error-code.ts";
import type { Address } from "../../src/controller/config/properties/node-config.ts";
import type { DialRequest } from "../../workers/machine/dial.ts";
import { inTurns, withConnection } from "../network/dialer/dial.ts";
import { call } from "../network/dialer/handshake.ts";
import type { Condition, VoterConditions } from "../workerd/recoveries.ts";

/** A part of a leader's response to DescribeQuorum. */
export interface Quorum {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly currentVoters: readonly {
    readonly replicaId: number;
    readonly lastCaughtUpTimestamp: bigint;
  }[];
}

interface OtherVotersOptions {
  /** Resolves with null if no leader responds. */
  readonly describe: () => Promise<Quorum | null>;
  /** Called when `canSpare` has become true. */
  readonly onSpared: () => void;
  /** Called when this controller has lost its vote or cannot open its database. */
  readonly onClosed: () => void;
  readonly pauseMs?: number;
}

const PAUSE_MS = 1000;
const TIMEOUT_MS = 5000;
/** Version 1 added the voters' timestamps to DescribeQuorum, and controllers to DescribeCluster. */
const VERSION = 1;
/** The endpoint type of KIP-919. */
const CONTROLLERS = 2;

export class OtherVoters implements VoterConditions {
  readonly #options: OtherVotersOptions;
  #isAsking = false;
  #isSpared = false;

  constructor(options: OtherVotersOptions) {
    this.#options = options;
  }

  set(_: number, condition: Condition): void {
    if (condition === "closed") this.#options.onClosed();
  }

  /**
   * Normally returns false, and starts asking the leader in the background. It returns true only
   * during the `onSpared` callback, so that no decision is based on an old answer.
   */
  canSpare(controllerId: number): boolean {
    if (!this.#isAsking) void this.#askUntilSpared(controllerId);
    return this.#isSpared;
  }

  async #askUntilSpared(controllerId: number): Promise<void> {
    const { describe, onSpared, pauseMs = PAUSE_MS } = this.#options;
    this.#isAsking = true;
    let first: Quorum | null = null;
    for (;;) {
      const quorum = await describe();
      if (first && quorum && hasMajorityWithout(controllerId, first, quorum)) break;
      first = quorum;
      await wait(pauseMs, undefined, { ref: false });
    }
    this.#isSpared = true;
    onSpared();
    this.#isSpared = false;
    this.#isAsking = false;
  }
}

/**
 * Whether another controller leads, and a majority of others has caught up with it between the two
 * descriptions.
 */
function hasMajorityWithout(controllerId: number, first: Quorum, second: Quorum): boolean {
  if (second.leaderId === controllerId || second.leaderEpoch !== first.leaderEpoch) return false;
  const intact = caughtUpBetween(first, second).filter((id) => id !== controllerId);
  return 2 * intact.length > second.currentVoters.length;
}

/** The IDs of the voters, including the leader, that caught up between two of its responses. */
export function caughtUpBetween(first: Quorum, second: Quorum): number[] {
  return second.currentVoters.flatMap(({ replicaId, lastCaughtUpTimestamp }) => {
    const before = first.currentVoters.find((voter) => voter.replicaId === replicaId);
    return before !== undefined && lastCaughtUpTimestamp > before.lastCaughtUpTimestamp
      ? [replicaId]
      : [];
  });
}

/**
 * Sends DescribeQuorum to all addresses through the dialer. Returns the response of a leader; null
 * if none responds. With a `clusterId`, the leader of another cluster does not count.
 */
export async function describeQuorum(
  dialerPath: string,
  addresses: readonly Address[],
  clusterId?: string,
): Promise<Quorum | null> {
  let isOver = false;
  const describe = (request: DialRequest) => describeAt(dialerPath, request, clusterId);
  const answers = addresses.map((address) => inTurns(address, describe, () => isOver));
  const quorum = await Promise.any(answers).catch(() => null);
  isOver = true;
  return quorum;
}

function describeAt(dialerPath: string, address: DialRequest, clusterId?: string): Promise<Quorum> {
  return withConnection({ dialerPath, timeoutMs: TIMEOUT_MS }, address, async (socket) => {
    const { topics } = await call(socket, "describeQuorum", VERSION, {
      topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
    });
    const partition = topics[0]?.partitions[0];
    if (partition?.errorCode !== ErrorCode.NONE)
      throw new Error("The controller is not the leader");
    if (clusterId === undefined) return partition;
    const cluster = await call(socket, "describeCluster", VERSION, { endpointType: CONTROLLERS });
    if (cluster.clusterId === clusterId) return partition;
    throw new Error("The controller belongs to another cluster");
  });
}
