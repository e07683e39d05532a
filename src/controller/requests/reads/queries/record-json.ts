/** Converts the records of the log to the JSON form of the HTTP API. */

import { APIS, apiNameOf } from "../../../../protocol/apis.ts";
import type { BatchCause } from "../../../../protocol/batch-cause.ts";
import { CONTROL_RECORDS, decodeControlRecord } from "../../../../protocol/control-record.ts";
import { EXTENSION_RECORDS } from "../../../../protocol/extension-record.ts";
import { toJson } from "../../../../protocol/json-form.ts";
import {
  decodeCause,
  decodeRecord,
  RECORDS,
  recordSchema,
  recordTypeOf,
} from "../../../../protocol/metadata-record.ts";
import type { Batch, BatchRecord } from "../../../../protocol/record-batch.ts";
import type { Schema } from "../../../../protocol/schema/schema.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";
import { withoutSecrets } from "./redaction.ts";

/** All record types, by their names in the API. */
export const LOG_RECORD_SCHEMAS: ReadonlyMap<string, Schema> = new Map<string, Schema>([
  ...Object.entries(CONTROL_RECORDS).map(
    ([name, { schema }]) => [upperSnake(name), schema] as const,
  ),
  ...Object.entries({ ...RECORDS, ...EXTENSION_RECORDS }).map(
    ([name, { schema }]) => [`${upperSnake(name)}_RECORD`, schema] as const,
  ),
]);

/**
 * A change can be followed by three records: its cause, its stored response, and the removal of
 * expired responses.
 */
const MAX_TRAILING_RECORDS = 3;

/**
 * Why a batch was written, if its last records say so. A stored response names its principal, so it
 * needs no cause record. If a batch has both, the cause record comes first.
 */
export function causeOf(batch: Batch, records: readonly BatchRecord[]): BatchCause | undefined {
  for (const { value } of batch.control ? [] : records.slice(-MAX_TRAILING_RECORDS)) {
    if (recordTypeOf(value) !== "noOp") continue;
    const { type, data } = decodeRecord(value);
    // The upgrade of kraft.version writes an empty NoOpRecord before its cause.
    const cause = type === "noOp" ? decodeCause(value) : undefined;
    if (cause !== undefined) return cause;
    if (type !== "rememberedAnswer") continue;
    const api = apiNameOf(data.apiKey);
    // For Quorate's own changes, the stored response does not say which request it answers.
    if (api === "envelope") return { reason: "http-request", principal: data.principal };
    const request = api === null ? String(data.apiKey) : APIS[api].name;
    return { reason: "http-request", principal: data.principal, request };
  }
  return undefined;
}

/** Decodes the record at `index` of a batch, without its secrets. */
export function recordJson(
  batch: Batch,
  index: number,
  record: BatchRecord,
  cause: BatchCause | undefined,
): LogRecordJson {
  const common = {
    offset: batch.baseOffset + index,
    batchBaseOffset: batch.baseOffset,
    batchLastOffset: batch.lastOffset,
    cause,
    epoch: batch.leaderEpoch,
    timestampMs: batch.timestampMs,
    control: batch.control,
  };
  if (batch.control) {
    const { type, data } = decodeControlRecord(record);
    const json = toJson(CONTROL_RECORDS[type].schema, 0, data);
    return { ...common, type: upperSnake(type), version: 0, data: json };
  }
  const { type, version, data } = decodeRecord(record.value);
  const json = withoutSecrets(type, toJson(recordSchema(type), version, data));
  return { ...common, type: `${upperSnake(type)}_RECORD`, version, data: json };
}

/** Converts `registerBroker` to `REGISTER_BROKER`, the form that Kafka's tools print. */
function upperSnake(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
}
