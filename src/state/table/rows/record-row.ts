/**
 * Rows that contain a metadata record as it was written: ACLs, quotas, SCRAM credentials,
 * delegation and access tokens, policies, the operation and stored responses.
 */

import { assert } from "../../../base/assert.ts";
import type { LogGap } from "../../../protocol/log-gap.ts";
import {
  decodeRecord,
  encodeRecord,
  type MetadataRecord,
} from "../../../protocol/metadata-record.ts";
import type {
  AccessTokenState,
  AclState,
  ClientQuotaState,
  DelegationTokenState,
  KeptProperties,
  ScramCredentialState,
  StoredResponse,
} from "../../model/metadata-view.ts";
import type { OperationState, Target } from "../../model/operation-state.ts";
import type { TopicExemption, TopicPolicy } from "../../model/topic-policy.ts";
import type { RowFormat } from "./row-format.ts";

const FORMAT_VERSION = 0;

export const recordRow: RowFormat<MetadataRecord> = {
  encode(record) {
    const frame = encodeRecord(record);
    const value = new Uint8Array(1 + frame.length);
    value[0] = FORMAT_VERSION;
    value.set(frame, 1);
    return value;
  },
  decode(value) {
    assert(value[0] === FORMAT_VERSION, `Cannot read a record row of format ${value[0]}`);
    return decodeRecord(value.subarray(1));
  },
};

type DataOf<N extends MetadataRecord["type"]> = Extract<MetadataRecord, { type: N }>["data"];

function dataOf<N extends MetadataRecord["type"]>(record: MetadataRecord, type: N): DataOf<N> {
  assert(record.type === type, `Cannot read a row of ${type}: it holds ${record.type}`);
  return record.data as DataOf<N>;
}

export function aclOf(record: MetadataRecord): AclState {
  return dataOf(record, "accessControlEntry");
}

export function quotaOf(record: MetadataRecord): ClientQuotaState {
  const { entity, key, value } = dataOf(record, "clientQuota");
  return { entity, key, value };
}

export function credentialOf(record: MetadataRecord): ScramCredentialState {
  return dataOf(record, "userScramCredential");
}

export function tokenOf(record: MetadataRecord): DelegationTokenState {
  const { issueTimestamp, maxTimestamp, expirationTimestamp, ...token } = dataOf(
    record,
    "delegationToken",
  );
  return {
    ...token,
    issueTimestampMs: Number(issueTimestamp),
    maxTimestampMs: maxTimestamp,
    expirationTimestampMs: expirationTimestamp,
  };
}

export function accessTokenOf(record: MetadataRecord): AccessTokenState {
  const { createdTimestamp, expirationTimestamp, previousExpirationTimestamp, ...token } = dataOf(
    record,
    "accessToken",
  );
  return {
    ...token,
    createdTimestampMs: Number(createdTimestamp),
    expirationTimestampMs: Number(expirationTimestamp),
    previousExpirationTimestampMs: Number(previousExpirationTimestamp),
  };
}

export function operationOf(record: MetadataRecord): OperationState {
  return dataOf(record, "operation") as OperationState;
}

export function policyOrExemptionOf(record: MetadataRecord): TopicPolicy | TopicExemption {
  if (record.type === "topicExemption") return record.data;
  return dataOf(record, "topicPolicy") as TopicPolicy;
}

export function logGapOf(record: MetadataRecord): LogGap {
  const { sourceEndOffset, sourceEpoch, endOffset } = dataOf(record, "logGap");
  return { sourceEndOffset: Number(sourceEndOffset), sourceEpoch, endOffset: Number(endOffset) };
}

export function keptPropertiesOf(record: MetadataRecord): KeptProperties {
  const { properties, removalTimestamp } = dataOf(record, "keptProperties");
  const values = Object.fromEntries(properties.map(({ name, value }) => [name, value]));
  return { values, removalMs: Number(removalTimestamp) };
}

export function targetsOf(record: MetadataRecord): readonly Target[] {
  return dataOf(record, "operationTargets").targets;
}

/**
 * From this version on, a RememberedAnswerRecord carries the offset and epoch of the original
 * change. We use it when a response is written again, for example to a snapshot.
 */
export const FIRST_VERSION_WITH_ORIGIN = 1;

/**
 * Decodes a stored response. If the record does not carry the offset of its change, the caller has
 * to take it from the row.
 */
export function storedResponseOf(record: MetadataRecord): Omit<StoredResponse, "offset"> {
  const { answer, expirationTimestamp, offset, epoch, ...change } = dataOf(
    record,
    "rememberedAnswer",
  );
  const origin =
    record.version < FIRST_VERSION_WITH_ORIGIN ? {} : { offset: Number(offset), epoch };
  return {
    ...change,
    ...origin,
    response: answer,
    expirationTimestampMs: Number(expirationTimestamp),
  };
}
