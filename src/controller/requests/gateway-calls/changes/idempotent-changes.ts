/**
 * Changes with an idempotency key. The response is stored in the batch of the change itself, and a
 * retry with the same key gets the stored response.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { APIS, type Api, type RequestOf } from "../../../../protocol/apis.ts";
import { decode, encode, withDefaults } from "../../../../protocol/codec.ts";
import { requiredPermission } from "../../../../state/configs/config-resources.ts";
import {
  hasExpiredResponse,
  removeExpiredResponsesRecord,
} from "../../../../state/idempotency/decide-idempotency-expiry.ts";
import type { StoredResponse } from "../../../../state/model/metadata-view.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import type { ResponseRecords } from "../../../active/commit-pipeline.ts";
import type { ApiFailure, WriteApi } from "../../../call-data/api.ts";
import {
  GATEWAY_RETENTION_MS,
  type Idempotency,
  MAX_RETENTION_MS,
} from "../../../call-data/idempotency.ts";
import { isSuccess } from "../../../call-data/response-errors.ts";
import type { ControllerConfig } from "../../../config/controller-config.ts";
import type { ApachePeers } from "../../../quorum/apache-peers.ts";
import { replyToGateway } from "../../../quorum/responder.ts";
import type { Caller } from "../../authorization/caller.ts";
import { callerTopicPermissions } from "../../authorization/caller-topic-permissions.ts";
import type { Turn } from "../../dispatch/request.ts";

/** A change with an idempotency key, after the check of the permission for its API. */
interface IdempotentWrite extends Turn {
  readonly api: WriteApi;
  /** The version in which the response is stored. */
  readonly version: number;
  /** The decoded request. */
  readonly body: object;
  readonly idempotency: Idempotency;
}

const KEY = /^[\x21-\x7e]{1,255}$/;
const KEY_REUSED: ApiFailure = {
  kind: "key-reused",
  message: "The Idempotency-Key was already used for another request.",
};
const FINGERPRINT_BYTES = 32;
const MIN_RETENTION_MS = 1000;
/**
 * A response with at most this retention is stored even if the limits are reached, because it
 * expires soon. So clients cannot block the keys that the gateway generates for its own retries.
 */
const UNLIMITED_RETENTION_MS = 30_000;
/** One principal can use a quarter of the limits on stored responses. */
const MAX_PRINCIPAL_SHARE = 1 / 4;

/**
 * Replies with the stored response if there is one, or refuses the key. Otherwise the change must
 * be executed, and the returned function creates the records that store its response. Only the
 * active controller does this.
 */
export function replayStoredResponse(
  active: ActiveController,
  write: IdempotentWrite,
): ResponseRecords | "replied" {
  const { api, idempotency, caller, responder, nowMs } = write;
  const { settings, metadata, clock, apachePeers } = active.scope;
  const timeMs = clock.timeMs(nowMs);
  const invalid = invalidIdempotency(idempotency);
  if (invalid !== null) {
    replyToGateway(responder, { kind: "refused", error: "INVALID_REQUEST", message: invalid });
    return "replied";
  }
  const view = metadata.view();
  const earlier = view.storedResponse(caller.principal, idempotency.key);
  const isLive = earlier !== null && earlier.expirationTimestampMs > timeMs;
  if (!isLive && isKeyUnreliable(apachePeers, write)) return withoutStoring(apachePeers, write);
  const totalLimit = totalLimitReached(settings.config, {
    count: view.storedResponseCount(),
    bytes: view.storedResponseBytes(),
  });
  const principalLimit = principalLimitReached(settings.config, caller.principal, {
    count: view.storedResponseCountOf(caller.principal),
    bytes: view.storedResponseBytesOf(caller.principal),
  });
  const isLimited = earlier === null && idempotency.retentionMs > UNLIMITED_RETENTION_MS;
  const canRemoveExpired =
    totalLimit !== null && hasExpiredResponse(view, timeMs) && clock.mayDelete(nowMs);
  const isStorable =
    !isLimited || (principalLimit === null && (totalLimit === null || canRemoveExpired));
  // A caller without permission is not told about keys: the change is executed, and refused as it
  // is without a key.
  if ((isLive || !isStorable) && isAuthorized(write)) {
    if (isLive && isSameRequest(earlier, write)) replay(active, write, earlier);
    else {
      const reply = isLive ? KEY_REUSED : throttled(principalLimit ?? totalLimit ?? "");
      active.pipeline.confirm(responder.refuse, () => replyToGateway(responder, reply));
    }
    return "replied";
  }
  return ({ records, response }) => {
    if (records.length === 0 && !needsStoring(write, response)) return [];
    const removed = canRemoveExpired ? [removeExpiredResponsesRecord(nowMs)] : [];
    // By a clock that is behind, the key would expire as soon as the time is corrected.
    const stored = storedResponseRecord(APIS[api], write, response, clock.latestTimeMs(nowMs));
    return [...removed, stored];
  };
}

/** Whether the quorum is mixed, or may have been during an earlier attempt of this change. */
function isKeyUnreliable(
  { isMixed, mixedMs }: Pick<ApachePeers, "isMixed" | "mixedMs">,
  write: IdempotentWrite,
): boolean {
  if (isMixed) return true;
  return write.idempotency.isOnlyAttempt === false && write.nowMs < mixedMs + GATEWAY_RETENTION_MS;
}

/**
 * A mixed quorum stores no responses, because a controller that installs a snapshot of Apache would
 * forget them. It executes only the attempt that the gateway knows to be the first.
 */
function withoutStoring(
  { description }: Pick<ApachePeers, "description">,
  { idempotency: { isOnlyAttempt }, responder }: IdempotentWrite,
): ResponseRecords | "replied" {
  if (isOnlyAttempt === true) return () => [];
  const message = `${description}, which would lose the stored response. Send the request without an Idempotency-Key. Nothing was changed.`;
  if (isOnlyAttempt === undefined) replyToGateway(responder, { kind: "key-unsupported", message });
  else responder.refuse(ErrorCode.REQUEST_TIMED_OUT, "An earlier attempt may have been executed.");
  return "replied";
}

/**
 * Whether the response to a request that has changed nothing is stored. Another attempt may run
 * after other clients have written, and must not undo their changes then.
 */
function needsStoring(
  { api, version, body, idempotency }: IdempotentWrite,
  response: object,
): boolean {
  const { validateOnly = false } = body as { readonly validateOnly?: boolean };
  if (validateOnly || idempotency.isOnlyAttempt === true) return false;
  // A decision leaves out the error code of a successful entry, and the codec adds it.
  const schema: Api["response"] = APIS[api].response;
  return isSuccess(withDefaults(schema, version, response as never));
}

/** The stored responses of one principal, or of all. */
interface Usage {
  readonly count: number;
  readonly bytes: number;
}

/** The error message when a principal has reached its share of the limits; null below it. */
function principalLimitReached(
  { idempotencyMaxAnswers, idempotencyMaxBytes }: ControllerConfig,
  principal: string,
  { count, bytes }: Usage,
): string | null {
  const maxCount = Math.max(1, Math.floor(idempotencyMaxAnswers * MAX_PRINCIPAL_SHARE));
  const isReached = count >= maxCount || bytes >= idempotencyMaxBytes * MAX_PRINCIPAL_SHARE;
  if (!isReached) return null;
  const limit = count >= maxCount ? `${maxCount} responses` : `${bytes} bytes`;
  return `The limit on responses stored for ${principal} is reached: ${limit}. Retry when some have expired.`;
}

/** The error message when the limits on all stored responses are reached; null below them. */
function totalLimitReached(
  { idempotencyMaxAnswers: max, idempotencyMaxBytes }: ControllerConfig,
  { count, bytes }: Usage,
): string | null {
  if (count < max && bytes < idempotencyMaxBytes) return null;
  const limit = count >= max ? `${max} responses` : `${bytes} bytes`;
  return `The limit on stored responses is reached: ${limit}. Retry when some have expired.`;
}

function throttled(message: string): ApiFailure {
  return { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED", message };
}

/** The error message for an invalid key, fingerprint or retention; null when all are valid. */
function invalidIdempotency({ key, fingerprint, retentionMs }: Idempotency): string | null {
  if (!KEY.test(key)) return "An idempotency key has 1 to 255 visible ASCII characters.";
  if (fingerprint.length !== FINGERPRINT_BYTES) {
    return `A fingerprint has ${FINGERPRINT_BYTES} bytes, not ${fingerprint.length}.`;
  }
  const isAllowed =
    Number.isSafeInteger(retentionMs) &&
    retentionMs >= MIN_RETENTION_MS &&
    retentionMs <= MAX_RETENTION_MS;
  if (isAllowed) return null;
  return `A retention of ${retentionMs} ms is not allowed: ${MIN_RETENTION_MS} to ${MAX_RETENTION_MS} ms is.`;
}

function isSameRequest({ apiKey, fingerprint }: StoredResponse, write: IdempotentWrite): boolean {
  const requested = write.idempotency.fingerprint;
  return apiKey === APIS[write.api].key && fingerprint.every((byte, i) => byte === requested[i]);
}

function storedResponseRecord(
  { key: apiKey, response: schema }: Api,
  { version, caller, idempotency }: IdempotentWrite,
  response: object,
  timeMs: number,
) {
  const { key, fingerprint, retentionMs } = idempotency;
  const data = {
    principal: caller.principal,
    key,
    fingerprint,
    apiKey,
    apiVersion: version,
    answer: encode(schema, version, response as never),
    expirationTimestamp: BigInt(timeMs + retentionMs),
  };
  return { type: "rememberedAnswer", version: 0, data } as const;
}

/** Replies with the stored response and the offset of the change, once the change is committed. */
function replay(
  { scope, pipeline }: ActiveController,
  { api, responder }: IdempotentWrite,
  { offset, epoch, apiVersion, response }: StoredResponse,
): void {
  const schema: Api["response"] = APIS[api].response;
  if (apiVersion < schema.minVersion || apiVersion > schema.maxVersion) {
    const message = `The stored response has the unsupported version ${apiVersion}; another release wrote it.`;
    responder.refuse(ErrorCode.UNSUPPORTED_VERSION, message);
    return;
  }
  const body = decode(schema, apiVersion, response);
  const reply = {
    kind: "written",
    api,
    body,
    offset,
    epoch: epoch ?? scope.metadata.log.epochAt(offset),
    replayed: true,
  } as const;
  pipeline.confirm(
    // Without `nothingWritten`: until the change is committed, its outcome is unknown.
    (error, message) => responder.refuse(error, message),
    () => replyToGateway(responder, reply),
  );
}

/**
 * Whether the caller has permission for a part of the change. Denials are logged later, when the
 * change is refused.
 */
function isAuthorized({ api, body, caller }: IdempotentWrite): boolean {
  const quiet: Caller = {
    ...caller,
    authorize: (action) => caller.authorize(action, { quiet: true }),
  };
  const permissions = callerTopicPermissions(quiet);
  switch (api) {
    case "createTopics":
      return (body as RequestOf<typeof api>).topics.some(({ name }) => permissions.mayCreate(name));
    case "deleteTopics":
      // A topic that is deleted by id may no longer exist, so there is no name to check.
      return (body as RequestOf<typeof api>).topics.some(
        ({ name }) => name === null || permissions.mayDelete(name),
      );
    case "createPartitions":
      return (body as RequestOf<typeof api>).topics.some(({ name }) => permissions.mayAlter(name));
    case "incrementalAlterConfigs":
      return (body as RequestOf<typeof api>).resources.some((resource) =>
        quiet.authorize({
          operation: AclOperation.ALTER_CONFIGS,
          ...requiredPermission(resource).on,
        }),
      );
    default:
      return true;
  }
}
