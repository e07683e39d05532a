/** The response schema of the measurements for `quorate doctor`. */

import * as v from "valibot";
import { count, int, item } from "./common-schemas.ts";

const described = <S extends v.GenericSchema>(schema: S, text: string) =>
  v.pipe(schema, v.description(text));

const ClockOffset = v.strictObject({ min_ms: int, max_ms: int });

const HistoryReach = v.strictObject({
  start_timestamp_ms: described(
    v.nullable(int),
    "When the history begins, in milliseconds since 1970. Null if nothing has been deleted yet.",
  ),
  shortened_by: described(
    v.nullable(v.picklist(["metadata.max.retention.bytes", "quorate.history.records"])),
    "The limit on size that has made the history shorter than metadata.max.retention.ms, if any.",
  ),
});

const Property = v.strictObject({
  name: described(v.string(), "The name of the property."),
  value: described(v.nullable(v.string()), "Its value. Null if it may be secret."),
});

const Probe = v.strictObject({
  isolate_id: described(v.string(), "Controllers that share an isolate have the same value."),
  location: described(
    v.nullable(v.string()),
    "The airport code of Cloudflare's data centre. Null on other hosts, and if it is unknown.",
  ),
  round_trips: described(
    v.array(v.strictObject({ controller_id: int, duration_ms: v.nullable(count) })),
    "The shortest of up to 5 calls to each other voter. Null if none has succeeded.",
  ),
  flush_ms: described(count, "The median time of up to 5 writes until they are durable."),
  clock_offset: described(ClockOffset, "How far the controller's clock is ahead of the gateway's."),
  network_warnings: described(
    v.nullable(v.array(v.string())),
    "Warnings about listeners that are open to the network. Null except under `quorate " +
      "controller`.",
  ),
  configuration_warnings: described(
    v.array(v.string()),
    "Warnings about the controller's properties, such as a value that the cluster does not accept.",
  ),
  properties: described(
    v.nullable(v.array(Property)),
    "The properties that differ from their defaults. Null without DESCRIBE_CONFIGS on the cluster.",
  ),
  history: described(
    v.nullable(HistoryReach),
    "How far back the controller has the log and the earlier states. Null if it does not say.",
  ),
});

const Voter = v.strictObject({
  controller_id: int,
  probe: v.nullable(Probe),
  error: described(v.nullable(v.string()), "Why probe is null."),
});

const Backups = v.strictObject({
  newest_timestamp_ms: described(v.nullable(count), "Null without a backup, and with an error."),
  unchanged_timestamp_ms: described(
    v.nullable(count),
    "When a scheduled backup was last skipped because nothing had changed; null if none " +
      "was skipped.",
  ),
  error: described(v.nullable(v.string()), "Why the bucket cannot be listed."),
});

export const DIAGNOSTICS_SCHEMAS = {
  KafkaQuorumDiagnostics: item("KafkaQuorumDiagnostics", {
    host: described(
      v.picklist(["cloudflare", "emulator", "start", "machines"]),
      "How the cluster is run. The value emulator means a deployment at a loopback address, " +
        "start means `quorate start`, and machines means `quorate controller`.",
    ),
    gateway_controller_id: described(
      v.nullable(int),
      "The controller to which this gateway belongs, if any.",
    ),
    received_timestamp_ms: described(
      count,
      "The gateway's clock before the measurements, in milliseconds since 1970.",
    ),
    replied_timestamp_ms: described(
      count,
      "The gateway's clock after the measurements, in milliseconds since 1970.",
    ),
    is_authentication_required: v.boolean(),
    has_authorizer: described(
      v.boolean(),
      "Whether the gateway and all running controllers have an authorizer, which applies ACLs to Kafka clients.",
    ),
    has_bootstrap_token: v.boolean(),
    configuration_warnings: described(
      v.array(v.string()),
      "Mistakes in the Worker's configuration, such as an invalid variable or secret.",
    ),
    backups: described(v.nullable(Backups), "The backups in R2. Null without a bucket."),
    voters: v.array(Voter),
  }),
};
