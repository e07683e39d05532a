/**
 * `client.history` lists the changes to one resource, newest first, and compares the metadata at
 * two offsets. Asking for a resource that never existed is not an error: its history is empty.
 */

import type { Listing } from "../calls/listing.ts";
import type { KafkaHistory, KafkaMetadataDiff, MetadataItem } from "../generated/types.ts";
import type { CallOptions, ListOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export interface ConfigName {
  readonly resourceType: "TOPIC" | "BROKER" | "GROUP" | "CLIENT_METRICS";
  /** Empty for the defaults of all brokers. */
  readonly resourceName: string;
  /** The name of one config. Default: all configs, and the topic or broker itself. */
  readonly name?: string | undefined;
}

export interface DiffOptions extends CallOptions, Pick<ListOptions, "pageSize"> {
  /** Types of items, such as TOPIC. Default: all. */
  readonly types?: readonly MetadataItem["type"][] | undefined;
  /** Omits the partitions that were added or removed with their topic. */
  readonly omitImplied?: boolean | undefined;
}

export class HistoryArea extends Area {
  /** Lists the changes to one partition, newest first. */
  ofPartition(topic: string, partition: number, options: ListOptions = {}): Listing<KafkaHistory> {
    const query = { resource_type: "TOPIC", resource_name: topic, partition_id: partition };
    return this.calls.list("listHistory", { query }, options);
  }

  /**
   * Lists when a topic was created or deleted, and when its partition count or configs changed.
   * This includes earlier topics with the same name.
   */
  ofTopic(topic: string, options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "TOPIC", resourceName: topic }, options);
  }

  /** Lists the changes to a broker's registration and configs. */
  ofBroker(broker: number, options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "BROKER", resourceName: String(broker) }, options);
  }

  /** Lists the changes to all broker registrations, and to the brokers' default configs. */
  ofBrokers(options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "BROKER", resourceName: "" }, options);
  }

  /** Lists the changes to a resource and its configs, or to a single config, newest first. */
  ofConfig(
    { resourceType, resourceName, name }: ConfigName,
    options: ListOptions = {},
  ): Listing<KafkaHistory> {
    const query = { resource_type: resourceType, resource_name: resourceName, config_name: name };
    return this.calls.list("listHistory", { query }, options);
  }

  /**
   * Lists each item that was added, changed or removed between two offsets.
   *
   * @throws {QuorateError} 400 if an offset is inside a batch or not committed, or if the range is
   * no longer retained. 41001 if an offset belongs to a history that the cluster has lost.
   */
  diff(
    from: number,
    to: number,
    { types, omitImplied, ...options }: DiffOptions = {},
  ): Listing<KafkaMetadataDiff> {
    const query = { from, to, type: types?.join(","), omit_implied: omitImplied };
    return this.calls.list("getDiff", { query }, options);
  }
}
