/**
 * Routes that find offsets in the log, list the changes of a resource, and compare the metadata at
 * two offsets.
 */

import * as v from "valibot";
import type {
  HistoryEntry,
  ImageItem,
  MetadataChange,
} from "../../../src/controller/call-data/read-result.ts";
import type { HistoryResource } from "../../../src/controller/requests/reads/queries/history/read-history.ts";
import { itemJson } from "../../../src/controller/requests/reads/queries/item-json.ts";
import { badRequest } from "../http/kafka-error.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { booleanText, integerText, oneOf, text } from "../routing/input.ts";
import { batchJson, causeJson, recordJson, retainedJson } from "../routing/log-presentation.ts";
import {
  brokerId,
  consistencyQuery,
  isTopicName,
  notTopicName,
  offsetParameter,
  pageOf,
  pageQuery,
  partitionId,
} from "../routing/parameters.ts";
import { READ_CLUSTER, type Route, route } from "../routing/route.ts";
import { LOG_SCHEMAS } from "../schemas/log-schemas.ts";

const findBatch = route({
  method: "GET",
  path: `${CLUSTER}/log/batch`,
  operationId: "findLogBatch",
  client: "log.batch",
  tag: "Log",
  summary: "Find a batch by offset or time",
  description:
    "Converts any offset or time to a valid value for at_offset. If it lies outside the " +
    "log, you get the nearest batch. Without parameters, you get the newest batch.",
  query: {
    offset: v.optional(offsetParameter("Find the batch that contains this offset.")),
    timestamp_ms: v.optional(
      integerText(
        0,
        Number.MAX_SAFE_INTEGER,
        "Find the last batch up to this time. Cannot be combined with offset.",
      ),
    ),
  },
  responses: { 200: { description: "The batch.", schema: LOG_SCHEMAS.KafkaLogBatch } },
  permission: READ_CLUSTER,
  async handle(call) {
    const { offset = null, timestamp_ms: timestampMs = null } = call.query;
    if (offset !== null && timestampMs !== null) {
      throw badRequest("offset and timestamp_ms are mutually exclusive.");
    }
    const found = await call.quorumClient.read({ what: "log-batch", offset, timestampMs });
    return call.ok({
      ...call.links.singleton("KafkaLogBatch", "log/batch"),
      ...batchJson(found.batch),
      at_offset: found.atOffset,
      ...retainedJson(found.retained),
      log_start_timestamp_ms: found.startTimes.logMs,
      history_start_timestamp_ms: found.startTimes.historyMs,
    });
  },
});

const timeline = route({
  method: "GET",
  path: `${CLUSTER}/log/timeline`,
  operationId: "getLogTimeline",
  client: "log.timeline",
  tag: "Log",
  summary: "Sample the offsets and times of the log",
  query: {
    from: v.optional(offsetParameter("The first offset. Default: the start of the log.")),
    to: v.optional(offsetParameter("The last offset. Default: the newest one.")),
    samples: v.optional(
      integerText(2, 200, "The maximum number of batches. A log of large batches yields fewer."),
      "200",
    ),
  },
  responses: {
    200: {
      description: "Batches at evenly spaced offsets, oldest first.",
      schema: LOG_SCHEMAS.KafkaLogTimeline,
    },
  },
  permission: READ_CLUSTER,
  async handle(call) {
    const { from: fromOffset = 0, to: toOffset = null, samples } = call.query;
    if (toOffset !== null && fromOffset > toOffset) throw badRequest("from must not be above to.");
    const found = await call.quorumClient.read({ what: "timeline", fromOffset, toOffset, samples });
    return call.ok({
      ...call.links.list("KafkaLogTimeline", [], "log/timeline", found.batches.map(batchJson)),
      ...retainedJson(found.retained),
    });
  },
});

function changeJson({ offset, before, after }: MetadataChange) {
  const ofExisting = after === null ? "REMOVED" : "CHANGED";
  return {
    change: before === null ? "ADDED" : ofExisting,
    offset,
    before: before && itemJson(before),
    after: after && itemJson(after),
  } as const;
}

function entryJson({ offset, changes, batch }: HistoryEntry) {
  return {
    offset,
    changes: changes.map(changeJson),
    batch: batch && {
      ...batchJson(batch),
      cause: causeJson(batch.cause),
      partition_changes: batch.partitionChanges,
      broker_records: batch.brokerRecords.map(recordJson),
    },
  };
}

/** Throws 400 for parameters that name no resource. */
function checkResource({ type, name, partitionIndex, configName }: HistoryResource): void {
  if (partitionIndex !== null && (type !== "TOPIC" || configName !== null)) {
    throw badRequest("partition_id requires resource_type TOPIC and no config_name.");
  }
  if (name === "" && type !== "BROKER") {
    throw badRequest(`resource_name is required for resource_type ${type}.`);
  }
  if (configName === "") throw badRequest("config_name is empty. For all configs, leave it out.");
  if (type === "TOPIC" && !isTopicName(name)) throw notTopicName("resource_name", name);
  if (name !== "" && type === "BROKER" && !v.safeParse(brokerId, name).success) {
    throw badRequest(
      "Invalid resource_name. Allowed: the id of a broker, or none for all brokers.",
    );
  }
}

const history = route({
  method: "GET",
  path: `${CLUSTER}/history`,
  operationId: "listHistory",
  client: null,
  tag: "Log",
  summary: "List the changes of a resource",
  description:
    "Lists the changes to a resource and its configs, even if the resource has since been " +
    "deleted. You can narrow the list to one partition or config. It is empty if the " +
    "resource never existed.",
  query: {
    resource_type: oneOf(["TOPIC", "BROKER", "GROUP", "CLIENT_METRICS"]),
    resource_name: v.optional(
      v.pipe(
        text(1000),
        v.description(
          "The resource's name, or a broker ID. Omit it to select all brokers and their default " +
            "configs.",
        ),
      ),
    ),
    partition_id: v.optional(partitionId),
    config_name: v.optional(
      v.pipe(text(1000), v.description("Return only changes of this config.")),
    ),
    ...pageQuery(100),
    ...consistencyQuery,
  },
  responses: {
    200: {
      description: "A page of changes by batch, newest first.",
      schema: LOG_SCHEMAS.KafkaHistory,
    },
  },
  permission: READ_CLUSTER,
  async handle(call) {
    const { query } = call;
    const resource = {
      type: query.resource_type,
      name: query.resource_name ?? "",
      partitionIndex: query.partition_id ?? null,
      configName: query.config_name ?? null,
    };
    checkResource(resource);
    const found = await call.quorumClient.read({ what: "history", resource, page: pageOf(query) });
    const data = found.entries.map(entryJson);
    return call.ok({
      ...call.links.list("KafkaHistory", [], "history", data, call.nextLink(found.next)),
      oldest_offset: found.oldestOffset,
    });
  },
});

const KINDS = new Map<string, ImageItem["kind"]>([
  ["FEATURE", "feature"],
  ["CONTROLLER", "controller"],
  ["BROKER", "broker"],
  ["TOPIC", "topic"],
  ["PARTITION", "partition"],
  ["CONFIG", "config"],
  ["CLIENT_QUOTA", "quota"],
  ["SCRAM_CREDENTIAL", "scram-credential"],
  ["DELEGATION_TOKEN", "delegation-token"],
  ["ACL", "acl"],
  ["PRODUCER_IDS", "producer-ids"],
]);

function kindOf(type: string): ImageItem["kind"] {
  const kind = KINDS.get(type);
  if (kind !== undefined) return kind;
  throw badRequest(
    `Query parameter "type" has an unknown type. Allowed: ${[...KINDS.keys()].join(", ")}.`,
  );
}

const diff = route({
  method: "GET",
  path: `${CLUSTER}/diff`,
  operationId: "getDiff",
  client: null,
  tag: "Log",
  summary: "Compare the metadata at two offsets",
  description:
    "Lists what was added, changed or removed between two offsets. Both must be valid " +
    "values for at_offset, and the records between them must still be in the log. A page " +
    "with partitions can exceed page_size by up to 127 items.",
  query: {
    from: offsetParameter(
      "The offset to compare from. Each change shows this state in its before field.",
    ),
    to: offsetParameter(
      "The offset to compare to. Each change shows this state in its after field. It may be " +
        "the lower of the two offsets.",
    ),
    type: v.optional(
      v.pipe(
        text(1000),
        v.description(
          "Return only items of these types: a comma-separated list such as TOPIC,CONFIG.",
        ),
      ),
    ),
    omit_implied: v.optional(
      booleanText("Omit the partitions that were added or removed with their topic."),
      "false",
    ),
    ...pageQuery(4000),
  },
  responses: {
    200: { description: "A page of changes, in log order.", schema: LOG_SCHEMAS.KafkaMetadataDiff },
  },
  errors: {
    400: "One of the offsets is inside a batch, not committed, or no longer retained.",
    41001: "One of the offsets is from a lost history.",
  },
  permission: READ_CLUSTER,
  async handle(call) {
    const { from: fromOffset, to: toOffset, type, omit_implied: omitsImplied } = call.query;
    const kinds = type?.split(",").map(kindOf) ?? null;
    const page = pageOf(call.query);
    const found = await call.quorumClient.read({
      what: "diff",
      fromOffset,
      toOffset,
      kinds,
      omitsImplied,
      page,
    });
    const data = found.changes.map(changeJson);
    return call.ok({
      ...call.links.list("KafkaMetadataDiff", [], "diff", data, call.nextLink(found.next)),
      examined_records: found.examinedRecords,
      total_records: Math.abs(toOffset - fromOffset),
    });
  },
});

export const historyRoutes: readonly Route[] = [findBatch, timeline, history, diff];
