/** Converts metadata to the JSON of Confluent's REST API v3 and of Quorate's additions to it. */

import type { DescribedPartition } from "../../../src/controller/call-data/read-result.ts";
import {
  bareBroker,
  bareController,
} from "../../../src/controller/requests/reads/queries/item-json.ts";
import type {
  BrokerState,
  ControllerState,
  PartitionState,
} from "../../../src/state/model/metadata-view.ts";
import { INTERNAL_TOPICS } from "../../../src/state/model/topic-name.ts";
import { clusterParameter } from "../http/cluster-parameter.ts";
import { CLUSTERS } from "./cluster-path.ts";
import { baseUrl, type GatewayContext } from "./gateway-context.ts";
import { DASH_TOPIC } from "./parameters.ts";

/** One step of a path below a cluster, such as `topics/orders`. */
export type Step = readonly [collection: string, id: string | number];

interface Related {
  readonly related: string;
}

const CRN_NAMES: Readonly<Record<string, string>> = {
  topics: "topic",
  partitions: "partition",
  replicas: "replica",
  brokers: "broker",
  controllers: "controller",
  configs: "config",
  "broker-configs": "broker-config",
  "scram-users": "scram-user",
  "access-tokens": "access-token",
  groups: "group",
  features: "feature",
  snapshots: "snapshot",
};

function pathOfStep([collection, id]: Step): string {
  const isDashTopic = collection === "topics" && id === "-";
  return `/${collection}/${isDashTopic ? DASH_TOPIC : encodeURIComponent(id)}`;
}

/** Builds the links and resource names of one cluster. */
export class Links {
  readonly #base: string;
  readonly #clusterId: string;

  constructor(context: GatewayContext, clusterId: string) {
    this.#base = `${baseUrl(context)}${CLUSTERS}/${encodeURIComponent(clusterParameter(clusterId))}`;
    this.#clusterId = clusterId;
  }

  url(steps: readonly Step[], collection = ""): string {
    const path = steps.map(pathOfStep).join("");
    return `${this.#base}${path}${collection === "" ? "" : `/${collection}`}`;
  }

  related(steps: readonly Step[], collection = ""): Related {
    return { related: this.url(steps, collection) };
  }

  /** The fields that all resources have: `kind`, `metadata` and `cluster_id`. */
  item<const K extends string>(kind: K, steps: readonly Step[]) {
    const names = steps.map(([name, id]) => `/${CRN_NAMES[name] ?? name}=${id}`).join("");
    return {
      kind,
      metadata: {
        self: this.url(steps),
        resource_name: `crn:///kafka=${this.#clusterId}${names}`,
      },
      cluster_id: this.#clusterId,
    };
  }

  /** Like `item`, for a resource that exists once per cluster, at `path`. */
  singleton<const K extends string>(kind: K, path: string) {
    const item = this.item(kind, []);
    return { ...item, metadata: { ...item.metadata, self: this.url([], path) } };
  }

  /** A list. `next` is the URL of the next page; null on the last page. */
  list<const K extends string, Item extends object>(
    kind: K,
    steps: readonly Step[],
    collection: string,
    data: readonly Item[],
    next: string | null = null,
  ) {
    return { kind, metadata: { self: this.url(steps, collection), next }, data };
  }
}

export function clusterJson(links: Links, controllerId: number) {
  return {
    ...links.item("KafkaCluster", []),
    controller: links.related([["controllers", controllerId]]),
    acls: links.related([], "acls"),
    brokers: links.related([], "brokers"),
    broker_configs: links.related([], "broker-configs"),
    consumer_groups: links.related([], "consumer-groups"),
    topics: links.related([], "topics"),
    partition_reassignments: links.related([], "topics/-/partitions/-/reassignment"),
    quorum: links.related([], "quorum"),
    log: links.related([], "log"),
  };
}

const MIN_ISR_STATES = { "at-min-isr": "at_min_isr", "under-min-isr": "under_min_isr" } as const;

export function controllerJson(links: Links, controller: ControllerState) {
  return {
    ...links.item("KafkaController", [["controllers", controller.controllerId]]),
    ...bareController(controller),
  };
}

export function brokerJson(links: Links, broker: BrokerState) {
  const steps: Step[] = [["brokers", broker.brokerId]];
  return {
    ...links.item("KafkaBroker", steps),
    ...bareBroker(broker),
    configs: links.related(steps, "configs"),
    partition_replicas: links.related(steps, "partition-replicas"),
  };
}

interface TopicFacts {
  readonly name: string;
  readonly topicId: string | null;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly replicationFactors?: readonly number[];
}

export function topicJson(links: Links, topic: TopicFacts) {
  const steps: Step[] = [["topics", topic.name]];
  return {
    ...links.item("KafkaTopic", steps),
    topic_name: topic.name,
    topic_id: topic.topicId,
    is_internal: INTERNAL_TOPICS.includes(topic.name),
    replication_factor: topic.replicationFactor,
    replication_factors: topic.replicationFactors,
    partitions_count: topic.partitionCount,
    partitions: links.related(steps, "partitions"),
    configs: links.related(steps, "configs"),
    partition_reassignments: links.related(steps, "partitions/-/reassignment"),
  };
}

export function partitionJson(
  links: Links,
  topic: string,
  index: number,
  state: DescribedPartition,
) {
  const steps: Step[] = [
    ["topics", topic],
    ["partitions", index],
  ];
  const leader =
    state.leader < 0 ? {} : { leader: links.related([...steps, ["replicas", state.leader]]) };
  return {
    ...links.item("KafkaPartition", steps),
    topic_name: topic,
    partition_id: index,
    ...leader,
    replicas: links.related(steps, "replicas"),
    reassignment: links.related(steps, "reassignment"),
    leader_id: state.leader,
    leader_epoch: state.leaderEpoch,
    partition_epoch: state.partitionEpoch,
    replica_ids: state.replicas,
    isr: state.isr,
    ...(state.minIsrState && { min_isr_state: MIN_ISR_STATES[state.minIsrState] }),
    elr: state.elr,
    adding_replicas: state.addingReplicas,
    removing_replicas: state.removingReplicas,
    disk_problems: state.diskProblems?.map((one) => ({
      broker_id: one.brokerId,
      problem: one.problem,
    })),
    candidates: state.candidates?.map((one) => ({
      broker_id: one.brokerId,
      is_active: one.isActive,
      is_awaited: one.isAwaited,
      left_isr_epoch: one.leftIsrEpoch || null,
      is_restored: one.isRestored,
    })),
  };
}

export function replicaJson(
  links: Links,
  topic: string,
  index: number,
  state: PartitionState,
  brokerId: number,
) {
  const steps: Step[] = [
    ["topics", topic],
    ["partitions", index],
    ["replicas", brokerId],
  ];
  return {
    ...links.item("KafkaReplica", steps),
    topic_name: topic,
    partition_id: index,
    broker_id: brokerId,
    is_leader: state.leader === brokerId,
    is_in_sync: state.isr.includes(brokerId),
    directory_id: state.directories[state.replicas.indexOf(brokerId)] ?? null,
    broker: links.related([["brokers", brokerId]]),
  };
}

export function reassignmentJson(
  links: Links,
  topic: string,
  index: number,
  state: PartitionState,
) {
  const steps: Step[] = [
    ["topics", topic],
    ["partitions", index],
  ];
  const partition = links.item("KafkaReassignment", steps);
  return {
    ...partition,
    metadata: {
      self: links.url(steps, "reassignment"),
      resource_name: `${partition.metadata.resource_name}/reassignment`,
    },
    topic_name: topic,
    partition_id: index,
    adding_replicas: state.addingReplicas,
    removing_replicas: state.removingReplicas,
    replicas: links.related(steps, "replicas"),
  };
}
