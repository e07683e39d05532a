/** The changes of one resource, newest first, and the difference between two offsets. */

import type { Listing } from "../calls/listing.ts";
import type { KafkaHistory, KafkaMetadataDiff, MetadataItem } from "../generated/types.ts";
import type { CallOptions, ListOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export interface ConfigName {
  readonly resourceType: "TOPIC" | "BROKER" | "GROUP" | "CLIENT_METRICS";
  /** Empty for the defaults of all brokers. */
  readonly resourceName: string;
  /** Default: all configs, and the topic or broker itself. */
  readonly name?: string | undefined;
}

export interface DiffOptions extends CallOptions, Pick<ListOptions, "pageSize"> {
  /** Types of items, such as TOPIC. Default: all. */
  readonly types?: readonly MetadataItem["type"][] | undefined;
  /** Omits the partitions that were added or removed with their topic. */
  readonly omitImplied?: boolean | undefined;
}

export class HistoryArea extends Area {
  ofPartition(topic: string, partition: number, options: ListOptions = {}): Listing<KafkaHistory> {
    const query = { resource_type: "TOPIC", resource_name: topic, partition_id: partition };
    return this.calls.list("listHistory", { query }, options);
  }

  /** Creation, deletion, number of partitions and configs of all topics that had this name. */
  ofTopic(topic: string, options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "TOPIC", resourceName: topic }, options);
  }

  /** The registration and the configs of a broker. */
  ofBroker(broker: number, options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "BROKER", resourceName: String(broker) }, options);
  }

  /** The registrations of all brokers, and their default configs. */
  ofBrokers(options: ListOptions = {}): Listing<KafkaHistory> {
    return this.ofConfig({ resourceType: "BROKER", resourceName: "" }, options);
  }

  ofConfig(
    { resourceType, resourceName, name }: ConfigName,
    options: ListOptions = {},
  ): Listing<KafkaHistory> {
    const query = { resource_type: resourceType, resource_name: resourceName, config_name: name };
    return this.calls.list("listHistory", { query }, options);
  }

  /**
   * The items that differ between the states at two offsets, each once. Fails with status 400
   * unless both are valid for `atOffset` and the records between them are in the log.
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
