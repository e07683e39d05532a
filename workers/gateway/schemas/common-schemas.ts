/** The parts that response schemas share. Their descriptions are part of the OpenAPI document. */

import * as v from "valibot";

export const related = v.pipe(
  v.strictObject({ related: v.string() }),
  v.description("A link to a related resource."),
);
export const int = v.pipe(v.number(), v.integer());
export const count = v.pipe(v.number(), v.integer(), v.minValue(0));
export const ids = v.array(int);
export const authorizedOperations = v.pipe(
  v.array(v.string()),
  v.description(
    "The operations for which the caller is authorized (KIP-430). Only with include_authorized_operations.",
  ),
);

const ResourceMetadata = v.strictObject({ self: v.string(), resource_name: v.string() });
const ListMetadata = v.strictObject({ self: v.string(), next: v.nullable(v.string()) });

/** A resource: `kind`, `metadata`, `cluster_id` and its own fields. */
export function item<const K extends string, const E extends v.ObjectEntries>(kind: K, entries: E) {
  return v.strictObject({
    kind: v.literal(kind),
    metadata: ResourceMetadata,
    cluster_id: v.string(),
    ...entries,
  });
}

/** A list of resources. `metadata.next` is the URL of the next page, or null. */
export function list<
  const K extends string,
  S extends v.GenericSchema,
  E extends v.ObjectEntries = Record<never, never>,
>(kind: K, of: S, more?: E) {
  return v.strictObject({
    kind: v.literal(kind),
    metadata: ListMetadata,
    data: v.array(of),
    ...(more as E),
  });
}

export const kafkaErrorName = v.pipe(v.string(), v.description("The Kafka name of the error."));

const RefusedEntry = v.strictObject({
  index: v.optional(v.pipe(int, v.description("The position of an ACL in the request."))),
  topic_name: v.optional(v.string()),
  partition_id: v.optional(int),
  error: kafkaErrorName,
  error_code: int,
  message: v.string(),
});

export const COMMON_SCHEMAS = {
  ResourceMetadata,
  ListMetadata,
  Relationship: related,
  RefusedEntry,
  Error: v.strictObject({
    error_code: v.pipe(int, v.description("The HTTP status or a more specific five-digit code.")),
    error: v.optional(
      v.pipe(
        v.string(),
        v.description(
          "The Kafka name of the error, such as TOPIC_ALREADY_EXISTS. Errors that only the HTTP API has, such as a malformed request, have none.",
        ),
      ),
    ),
    message: v.pipe(v.string(), v.description("The reason and the allowed values.")),
    failures: v.optional(
      v.pipe(
        v.array(RefusedEntry),
        v.description(
          "Only if every entry of a batch was refused. The list ends after 256 KiB, and the message then says so.",
        ),
      ),
    ),
  }),
};

export const Cause = v.pipe(
  v.strictObject({
    reason: v.pipe(
      v.string(),
      v.description(
        "For example session-expired, leader-balance, leader-unreachable, http-request or kafka-request.",
      ),
    ),
    broker_id: v.optional(int),
    since_contact_ms: v.optional(
      v.pipe(count, v.description("How long the broker or the previous leader had been silent.")),
    ),
    principal: v.optional(v.string()),
    request: v.optional(v.pipe(v.string(), v.description("The name of a Kafka API."))),
    operation: v.optional(
      v.pipe(v.string(), v.description("For example: the decommission of broker 3.")),
    ),
  }),
  v.description("Why the active controller wrote a batch."),
);

export const VoterSetChange = v.pipe(
  v.strictObject({
    added_ids: ids,
    removed_ids: ids,
    moved_ids: v.pipe(ids, v.description("The voters whose endpoints have changed.")),
  }),
  v.description("How a voter set differs from the previous one."),
);
