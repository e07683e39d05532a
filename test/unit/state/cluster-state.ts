/**
 * A small cluster for tests of decisions: brokers with racks and directories, topics with
 * partitions.
 */

import { type Uuid, uuidFromBytes } from "../../../src/base/uuid.ts";
import type { RequestOf } from "../../../src/protocol/apis.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { bootstrapRecords } from "../../../src/state/features/format-levels.ts";
import { record, StateUnderTest } from "./records.ts";

export interface BrokerInTest {
  readonly id: number;
  readonly rack?: string;
  readonly fenced?: boolean;
  readonly inControlledShutdown?: boolean;
  /** One directory by default. */
  readonly logDirs?: readonly Uuid[];
  readonly cordonedLogDirs?: readonly Uuid[];
}

type PartitionInTest = Partial<Extract<NewRecord, { type: "partition" }>["data"]> & {
  readonly replicas: readonly number[];
};

/** A UUID with `n` in every byte. */
export function uuid(n: number): Uuid {
  return uuidFromBytes(new Uint8Array(16).fill(n));
}

/** The directory of a broker with a single one. */
export function dirOf(brokerId: number): Uuid {
  return uuid(100 + brokerId);
}

/** The epoch with which `clusterState` registers a broker. */
export function epochOf(brokerId: number): bigint {
  return BigInt(1000 + brokerId);
}

type Registration = RequestOf<"brokerRegistration">;

/** The request of a new process of broker 1, which supports the features of `clusterState`. */
export function registrationRequest(changes: Partial<Registration> = {}): Registration {
  return {
    brokerId: 1,
    clusterId: "cluster",
    incarnationId: uuid(7),
    listeners: [],
    features: ["metadata.version", ELR_FEATURE, "kraft.version"].map((name) => ({
      name,
      minSupportedVersion: 0,
      maxSupportedVersion: 99,
    })),
    rack: null,
    isMigratingZkBroker: false,
    logDirs: [dirOf(1)],
    previousBrokerEpoch: -1n,
    ...changes,
  };
}

export function clusterState(
  brokers: readonly BrokerInTest[],
  { metadataVersion = 30, elr = false } = {},
): StateUnderTest {
  const state = new StateUnderTest();
  const features = new Map(elr ? [[ELR_FEATURE, 1]] : []);
  state.apply(...bootstrapRecords({ metadataVersion, features }));
  for (const { id, rack = null, logDirs = [dirOf(id)], ...flags } of brokers) {
    const data = {
      brokerId: id,
      brokerEpoch: epochOf(id),
      rack,
      logDirs,
      fenced: flags.fenced ?? false,
      inControlledShutdown: flags.inControlledShutdown ?? false,
      cordonedLogDirs: flags.cordonedLogDirs ?? null,
    };
    state.apply(record("registerBroker", data, 4));
  }
  return state;
}

/**
 * Adds a topic. By default the first replica leads each partition, and all replicas are in sync.
 */
export function addTopic(
  state: StateUnderTest,
  { name, topicId, configs = {} }: TopicInTest,
  ...partitions: readonly PartitionInTest[]
): void {
  state.apply(
    record("topic", { name, topicId }),
    ...Object.entries(configs).map(([key, value]) =>
      record("config", { resourceType: 2, resourceName: name, name: key, value }),
    ),
    ...partitions.map((partition, partitionId) =>
      record(
        "partition",
        {
          topicId,
          partitionId,
          isr: partition.replicas,
          leader: partition.replicas[0] ?? -1,
          leaderEpoch: 3,
          partitionEpoch: 7,
          directories: partition.replicas.map(dirOf),
          ...partition,
        },
        2,
      ),
    ),
  );
}

interface TopicInTest {
  readonly name: string;
  readonly topicId: Uuid;
  readonly configs?: Readonly<Record<string, string>>;
}
