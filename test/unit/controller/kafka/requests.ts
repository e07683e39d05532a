/** Common requests for the tests of clusters. */

import { expect } from "vitest";
import { METADATA_TOPIC_ID, type Uuid } from "../../../../src/base/uuid.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";

/** A valid broker registration. */
export function registration(
  cluster: Cluster,
  brokerId: number,
  incarnationId: Uuid = `incarnation-${brokerId}-AAAAAAAA`.slice(0, 21).concat("A"),
): RequestInit<"brokerRegistration"> {
  return {
    brokerId,
    clusterId: cluster.document.clusterId,
    incarnationId,
    listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9000, securityProtocol: 0 }],
    features: [
      { name: "metadata.version", minSupportedVersion: 7, maxSupportedVersion: 33 },
      { name: "kraft.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
      { name: "eligible.leader.replicas.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
      { name: "group.version", minSupportedVersion: 0, maxSupportedVersion: 1 },
      { name: "transaction.version", minSupportedVersion: 0, maxSupportedVersion: 2 },
    ],
    rack: null,
    logDirs: [`directory-${brokerId}-AAAAAAAAAAAA`.slice(0, 21).concat("A")],
    previousBrokerEpoch: -1n,
  };
}

/** Registers and unfences a broker, and returns its epoch. */
export function joinBroker(cluster: Cluster, stream: Stream, brokerId = 101): bigint {
  const { errorCode, brokerEpoch } = stream.call(
    "brokerRegistration",
    registration(cluster, brokerId),
  );
  expect(errorCode).toBe(0);
  const beat = stream.call("brokerHeartbeat", heartbeat(brokerId, brokerEpoch));
  expect(beat).toMatchObject({ errorCode: 0, isCaughtUp: true, isFenced: false });
  return brokerEpoch;
}

export function heartbeat(brokerId: number, brokerEpoch: bigint): RequestInit<"brokerHeartbeat"> {
  return {
    brokerId,
    brokerEpoch,
    currentMetadataOffset: brokerEpoch,
    wantFence: false,
    wantShutDown: false,
  };
}

export function creation(name: string, timeoutMs = 5000): RequestInit<"createTopics"> {
  return { topics: [{ name, numPartitions: 1, replicationFactor: 1 }], timeoutMs };
}

/**
 * A formatted cluster of three controllers with broker 101, and a connection to the active
 * controller.
 */
export function clusterWithBroker(): { cluster: Cluster; leader: number; stream: Stream } {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  const leader = cluster.leader();
  const stream = cluster.connect(leader);
  joinBroker(cluster, stream);
  return { cluster, leader, stream };
}

/** The fetch of broker 101, whose log and high watermark end at `offset`. */
export function fetchFrom(
  cluster: Cluster,
  offset: number,
  epoch: number,
  maxWaitMs: number,
): RequestInit<"fetch"> {
  return {
    clusterId: cluster.document.clusterId,
    replicaState: { replicaId: 101, replicaEpoch: -1n },
    maxWaitMs,
    minBytes: 0,
    maxBytes: 8_388_608,
    topics: [
      {
        topicId: METADATA_TOPIC_ID,
        partitions: [
          {
            partition: 0,
            currentLeaderEpoch: epoch,
            fetchOffset: BigInt(offset),
            highWatermark: BigInt(offset),
            lastFetchedEpoch: offset === 0 ? 0 : epoch,
          },
        ],
      },
    ],
  };
}

const PRINCIPAL = Uint8Array.from([
  0,
  0,
  ...encode(defaultPrincipalData, 0, { type: "User", name: "ANONYMOUS" }),
]);

/** An Envelope of a broker with the request of an anonymous client. */
export function enveloped(inner: Uint8Array): RequestInit<"envelope"> {
  return {
    requestData: inner,
    requestPrincipal: PRINCIPAL,
    clientHostAddress: Uint8Array.from([127, 0, 0, 1]),
  };
}
