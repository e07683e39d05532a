// Fetches the committed metadata of a running cluster once, into a folder with the layout of
// Kafka's metadata directory.

import { appendFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC, METADATA_TOPIC_ID, ZERO_UUID } from "../../../src/base/uuid.ts";
import { snapshotName } from "../../../src/controller/call-data/snapshots.ts";
import type { Address } from "../../../src/controller/config/properties/node-config.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import type { Endpoint } from "../../../src/raft/membership/voter-set.ts";
import { inMetadataTopic } from "../../../src/raft/metadata-partition.ts";
import type { EpochEnd } from "../../../src/raft/storage/raft-log.ts";
import type { DialRequest } from "../../../workers/machine/dial.ts";
import { addressText } from "../../controller/controller-file.ts";
import { FETCH_VERSION } from "../../controller/follow/cluster-check.ts";
import { inTurns, withConnection } from "../../network/dialer/dial.ts";
import { call } from "../../network/dialer/handshake.ts";
import { writeMetaProperties } from "../../storage/data/meta-properties.ts";
import { METADATA_FOLDER } from "../../storage/data/metadata-directory.ts";
import { createPrivateFolder } from "../../storage/secrets/private-files.ts";

interface Cluster {
  readonly dialerPath: string;
  readonly clusterId: string;
  readonly addresses: readonly Address[];
}

export interface DescribedQuorum {
  readonly leaderId: number;
  /**
   * The voters according to the leader. A static quorum's log lacks them, and registrations can be
   * missing.
   */
  readonly voters: readonly { readonly id: number; readonly endpoints: readonly Endpoint[] }[];
  /** The voters that have not had the whole log within `MAX_LAG_MS`. */
  readonly laggingIds: readonly number[];
}

/** A connection to a controller, and the leader epoch to send in requests. */
interface Session {
  readonly socket: Socket;
  readonly clusterId: string;
  readonly leaderEpoch: number;
}

const TIMEOUT_MS = 600_000;
const MAX_LAG_MS = 10_000n;
const CHUNK_BYTES = 8 * 1024 * 1024;
const FETCH_SNAPSHOT_VERSION = 1;
/** The first version that includes the voters' endpoints. */
const DESCRIBE_QUORUM_VERSION = 2;
const EMPTY: EpochEnd = { endOffset: 0, epoch: 0 };

/**
 * Finds the leader, and copies its log into a folder from `newPath`. Returns that folder and the
 * leader's description of the quorum. Rejects if no leader sends the whole log.
 */
export async function fetchCopy(
  { dialerPath, clusterId, addresses }: Cluster,
  newPath: () => string,
): Promise<DescribedQuorum & { readonly path: string }> {
  const candidates = new Map(addresses.map((address) => [addressText(address), address]));
  const failures: string[] = [];
  let isLeaderKnown = false;
  const copyFrom = (request: DialRequest) =>
    withConnection({ dialerPath, timeoutMs: TIMEOUT_MS }, request, async (socket) => {
      const { partition, nodeEndpoints } = await fetchAt(
        { socket, clusterId, leaderEpoch: 0 },
        EMPTY,
      );
      for (const leader of nodeEndpoints) candidates.set(addressText(leader), leader);
      const { leaderId, leaderEpoch } = partition.currentLeader;
      isLeaderKnown ||= leaderId >= 0;
      const root = newPath();
      writeMetaProperties(root, { clusterId, nodeId: -1, directoryId: ZERO_UUID });
      createPrivateFolder(join(root, METADATA_FOLDER));
      await copyLog({ socket, clusterId, leaderEpoch }, join(root, METADATA_FOLDER));
      return { path: root, ...(await describeQuorum(socket)) };
    });
  // `copyFrom` adds each leader that it hears of to `candidates`, so the loop visits it too.
  for (const [name, address] of candidates) {
    try {
      return await inTurns(address, copyFrom, () => isLeaderKnown);
    } catch (error) {
      failures.push(`${name}: ${(error as Error).message}`);
    }
  }
  throw new Error(
    `No active controller has sent its log (${failures.join("; ")}). List all controllers, and repeat the command.`,
  );
}

async function describeQuorum(socket: Socket): Promise<DescribedQuorum> {
  const request = { topics: inMetadataTopic({}) };
  const response = await call(
    socket,
    "describeQuorum",
    DESCRIBE_QUORUM_VERSION,
    request,
    CHUNK_BYTES,
  );
  const partition = response.topics[0]?.partitions[0];
  if (partition?.errorCode !== ErrorCode.NONE)
    throw new Error(errorName(partition?.errorCode ?? response.errorCode));
  const voters = response.nodes.map(({ nodeId: id, listeners: endpoints }) => ({ id, endpoints }));
  const { leaderId, currentVoters } = partition;
  // The leader's own entry shows the current time on its clock.
  const nowMs =
    currentVoters.find(({ replicaId }) => replicaId === leaderId)?.lastCaughtUpTimestamp ?? 0n;
  const lagging = currentVoters.filter((one) => nowMs - one.lastCaughtUpTimestamp > MAX_LAG_MS);
  return { leaderId, voters, laggingIds: lagging.map(({ replicaId }) => replicaId) };
}

async function copyLog(session: Session, folder: string): Promise<void> {
  let start = EMPTY;
  let end = EMPTY;
  for (let committed = 0; committed <= 0 || end.endOffset < committed;) {
    const { partition } = await fetchAt(session, end);
    const { errorCode, snapshotId, records, highWatermark } = partition;
    if (errorCode !== ErrorCode.NONE) throw new Error(errorName(errorCode));
    if (snapshotId.epoch >= 0) {
      start = { endOffset: Number(snapshotId.endOffset), epoch: snapshotId.epoch };
      end = start;
      await copySnapshot(session, start, join(folder, snapshotName(start)));
      continue;
    }
    if (highWatermark <= 0n) throw new Error("it has committed nothing yet");
    committed ||= Number(highWatermark);
    const batches = [...readBatches(records ?? new Uint8Array(0))].filter(
      ({ lastOffset }) => lastOffset < committed,
    );
    const last = batches.at(-1);
    if (last === undefined && end.endOffset < committed)
      throw new Error("its log does not continue");
    const segment = join(folder, `${String(start.endOffset).padStart(20, "0")}.log`);
    appendFileSync(segment, Buffer.concat(batches.map(({ bytes }) => bytes)));
    if (last !== undefined) end = { endOffset: last.lastOffset + 1, epoch: last.leaderEpoch };
  }
}

async function fetchAt(
  { socket, clusterId, leaderEpoch }: Session,
  { endOffset, epoch }: EpochEnd,
) {
  const position = {
    partition: 0,
    currentLeaderEpoch: leaderEpoch,
    fetchOffset: BigInt(endOffset),
    lastFetchedEpoch: epoch,
  };
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [position] }];
  const request = { clusterId, maxBytes: CHUNK_BYTES, topics };
  const { errorCode, responses, nodeEndpoints } = await call(
    socket,
    "fetch",
    FETCH_VERSION,
    request,
    2 * CHUNK_BYTES,
  );
  const partition = responses[0]?.partitions[0];
  if (partition === undefined) throw new Error(errorName(errorCode));
  return { partition, nodeEndpoints };
}

async function copySnapshot(
  { socket, clusterId, leaderEpoch }: Session,
  id: EpochEnd,
  path: string,
): Promise<void> {
  const snapshotId = { endOffset: BigInt(id.endOffset), epoch: id.epoch };
  let position = 0n;
  // The first response has the size.
  let size = 1n;
  while (position < size) {
    const partitions = [{ partition: 0, currentLeaderEpoch: leaderEpoch, snapshotId, position }];
    const request = {
      clusterId,
      maxBytes: CHUNK_BYTES,
      topics: [{ name: METADATA_TOPIC, partitions }],
    };
    const response = await call(
      socket,
      "fetchSnapshot",
      FETCH_SNAPSHOT_VERSION,
      request,
      2 * CHUNK_BYTES,
    );
    const chunk = response.topics[0]?.partitions[0];
    if (!chunk?.unalignedRecords?.length)
      throw new Error(errorName(chunk?.errorCode ?? response.errorCode));
    appendFileSync(path, chunk.unalignedRecords);
    position += BigInt(chunk.unalignedRecords.length);
    size = chunk.size;
  }
}
