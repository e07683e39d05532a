/**
 * Makes it safe to retry an HTTP change (docs/internals/authorization.md#idempotency). A change
 * with an idempotency key calls `replayStoredResponse` just before it is decided.
 *
 * Normally the key is new, so the change runs, and its response is stored in the same batch as its
 * records. A retry finds that response, and gets it again. Most refusals are stored too, so that a
 * delayed attempt cannot succeed after the client was told that the change failed.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import {
  APIS,
  type Api,
  apiNameOf,
  type RequestOf,
  type ResponseOf,
} from "../../../../protocol/apis.ts";
import { decode, encode, withDefaults } from "../../../../protocol/codec.ts";
import type { NewRecord } from "../../../../protocol/metadata-record.ts";
import { requiredPermission } from "../../../../state/configs/config-resources.ts";
import {
  hasExpiredResponse,
  removeExpiredResponsesRecord,
} from "../../../../state/idempotency/decide-idempotency-expiry.ts";
import type { StoredResponse } from "../../../../state/model/metadata-view.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import type { ResponseRecords } from "../../../active/commit-pipeline.ts";
import type { ApiFailure, Precondition, WriteApi } from "../../../call-data/api.ts";
import {
  GATEWAY_RETENTION_MS,
  type Idempotency,
  MAX_RETENTION_MS,
} from "../../../call-data/idempotency.ts";
import { isStorableRefusal, isSuccess } from "../../../call-data/response-errors.ts";
import type { ControllerConfig } from "../../../config/controller-config.ts";
import type { ApachePeers } from "../../../quorum/apache-peers.ts";
import { replyToGateway } from "../../../quorum/responder.ts";
import type { Caller } from "../../authorization/caller.ts";
import { callerTopicPermissions } from "../../authorization/caller-topic-permissions.ts";
import type { Turn } from "../../dispatch/request.ts";
import { etagOf } from "../../reads/queries/etag.ts";
import { FailedPrecondition } from "./stored-reply.ts";

/** A change with an idempotency key, after the check of the permission for its API. */
interface IdempotentWrite extends Turn {
  /** "envelope" for a change that Kafka does not have (`stored-reply.ts`). */
  readonly api: WriteApi | "envelope";
  /** The version in which the response is stored. */
  readonly version: number;
  /** The decoded request. */
  readonly body: object;
  readonly idempotency: Idempotency;
  readonly precondition?: Precondition | undefined;
}

const KEY = /^[\x21-\x7e]{1,255}$/;
const KEY_REUSED: ApiFailure = {
  kind: "key-reused",
  message: "The Idempotency-Key was already used for another request.",
};
const FINGERPRINT_BYTES = 32;
const MIN_RETENTION_MS = 1000;
/**
 * A response that expires this soon is stored even when the limits are reached. Clients therefore
 * cannot crowd out the short-lived keys that the gateway uses for its own retries.
 */
const UNLIMITED_RETENTION_MS = 30_000;
/** Refusals expire early, so that a client that polls with new keys does not use up its share. */
const REFUSAL_RETENTION_MS = 60_000;
/** One principal can use a quarter of the limits on stored responses. */
const MAX_PRINCIPAL_SHARE = 1 / 4;

/**
 * Checks a change's idempotency key. Returns "replied" if it has taken care of the reply, by
 * replaying the stored response or refusing the key. Otherwise the caller must execute the change,
 * and pass the returned function to the commit pipeline, which uses it to store the response.
 * Returns undefined if the key is ignored, so that the change is executed like one without a key.
 */
export function replayStoredResponse(
  active: ActiveController,
  write: IdempotentWrite,
): ResponseRecords | "replied" | undefined {
  const { api, idempotency, caller, responder, nowMs } = write;
  const { metadata, clock, apachePeers } = active.scope;
  const timeMs = clock.timeMs(nowMs);
  const invalid = invalidIdempotency(idempotency);
  if (invalid !== null) {
    replyToGateway(responder, { kind: "refused", error: "INVALID_REQUEST", message: invalid });
    return "replied";
  }
  const earlier = metadata.view().storedResponse(caller.principal, idempotency.key);
  const isLive = earlier !== null && earlier.expirationTimestampMs > timeMs;
  // A corrected request may reuse the key of a refusal.
  const isCorrection = isLive && !isSameRequest(earlier, write) && isRefusal(earlier);
  const isTaken = isLive && !isCorrection;
  if (!isTaken && isKeyUnreliable(apachePeers, write)) return withoutStoring(apachePeers, write);
  const { limit, canRemoveExpired } = checkLimits(active, write);
  const isNew = earlier === null || isCorrection;
  const isAtLimit = isNew && limit !== null && idempotency.retentionMs > UNLIMITED_RETENTION_MS;
  // Quorate's own changes go through even at the limit, with a short retention. Other clients must
  // not be able to keep an operator from cancelling an operation or protecting a topic.
  const isStorable = !isAtLimit || api === "envelope";
  // A caller without permission learns nothing about keys. Its request goes on to the handler,
  // which denies it as usual.
  if ((isTaken || !isStorable) && isAuthorized(write)) {
    if (isTaken && isSameRequest(earlier, write)) replay(active, write, earlier);
    else {
      const reply = isTaken ? KEY_REUSED : throttled(limit ?? "");
      active.pipeline.confirm(responder.refuse, () => replyToGateway(responder, reply));
    }
    return "replied";
  }
  return ({ records, response }) => {
    const retentionMs = retentionMsOf(write, response, records.length > 0);
    if (retentionMs === null) return [];
    const removed = canRemoveExpired ? [removeExpiredResponsesRecord(nowMs)] : [];
    // If the voters' clocks disagree, use the latest. With a clock that is behind, the key would
    // expire as soon as that clock was corrected.
    const expirationMs =
      clock.latestTimeMs(nowMs) + (isAtLimit ? UNLIMITED_RETENTION_MS : retentionMs);
    return [...removed, storedResponseRecord(write, response, expirationMs)];
  };
}

/**
 * Whether an earlier attempt may have left no stored response, because the quorum had Apache
 * voters.
 */
function isKeyUnreliable(
  { isMixed, mixedMs }: Pick<ApachePeers, "isMixed" | "mixedMs">,
  write: IdempotentWrite,
): boolean {
  if (isMixed || write.api === "envelope") return isMixed;
  return write.idempotency.isOnlyAttempt === false && write.nowMs < mixedMs + GATEWAY_RETENTION_MS;
}

/**
 * Handles a key in a quorum with Apache voters. We store no responses there, because a controller
 * that installs an Apache snapshot would forget them. We cannot recognize a retry, so we execute
 * only:
 * - an attempt that the gateway knows to be the first;
 * - the gateway's retries of a broker registration;
 * - Quorate's own changes, because repeating them in order is harmless, and a revocation must not
 *   fail.
 */
function withoutStoring(
  { description }: Pick<ApachePeers, "description">,
  { api, idempotency: { isOnlyAttempt }, responder }: IdempotentWrite,
): "replied" | undefined {
  if (isOnlyAttempt === true || api === "envelope") return undefined;
  if (isOnlyAttempt === false && api === "brokerRegistration") return undefined;
  const message = `${description}, which would lose the stored response. Send the request without an Idempotency-Key. Nothing was changed.`;
  if (isOnlyAttempt === undefined) replyToGateway(responder, { kind: "key-unsupported", message });
  else responder.refuse(ErrorCode.REQUEST_TIMED_OUT, "An earlier attempt may have been executed.");
  return "replied";
}

/**
 * How long to store a response, or null to not store it. We usually store it even if nothing
 * changed, because a delayed attempt could otherwise take effect after other clients have written.
 */
function retentionMsOf(
  write: IdempotentWrite,
  response: object,
  isChanged: boolean,
): number | null {
  const { api, version, body, idempotency } = write;
  // A broker may retry its registration with the same key until its previous process is gone.
  if (api === "brokerRegistration" && !isSuccess(response)) return null;
  if (isChanged) return idempotency.retentionMs;
  const { validateOnly = false } = body as { readonly validateOnly?: boolean };
  if (validateOnly || idempotency.isOnlyAttempt === true) return null;
  const refusalMs = isAuthorized(write)
    ? Math.min(idempotency.retentionMs, REFUSAL_RETENTION_MS)
    : null;
  if (response instanceof FailedPrecondition) return refusalMs;
  // A decision leaves out the error code of a successful entry, and the codec adds it.
  const schema: Api["response"] = APIS[api].response;
  const complete = withDefaults(schema, version, response as never);
  if (isSuccess(complete)) return idempotency.retentionMs;
  return isStorableRefusal(complete) ? refusalMs : null;
}

function isRefusal(stored: StoredResponse): boolean {
  const body = bodyOf(stored);
  return body !== null && !isSuccess(body);
}

/** Decodes a stored response. Null if this release does not know its API or version. */
function bodyOf({ apiKey, apiVersion, response }: StoredResponse): object | null {
  const api = apiNameOf(apiKey);
  if (api === null) return null;
  const schema: Api["response"] = APIS[api].response;
  if (apiVersion < schema.minVersion || apiVersion > schema.maxVersion) return null;
  return decode(schema, apiVersion, response);
}

/** `limit` is the error message if no further response can be stored. */
function checkLimits({ scope }: ActiveController, { caller, nowMs }: IdempotentWrite) {
  const { settings, metadata, clock } = scope;
  const view = metadata.view();
  const totalLimit = totalLimitReached(settings.config, {
    count: view.storedResponseCount(),
    bytes: view.storedResponseBytes(),
  });
  const principalLimit = principalLimitReached(settings.config, caller.principal, {
    count: view.storedResponseCountOf(caller.principal),
    bytes: view.storedResponseBytesOf(caller.principal),
  });
  const canRemoveExpired =
    totalLimit !== null && hasExpiredResponse(view, clock.timeMs(nowMs)) && clock.mayDelete(nowMs);
  return { limit: principalLimit ?? (canRemoveExpired ? null : totalLimit), canRemoveExpired };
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
  if (!KEY.test(key)) return "An idempotency key must have 1 to 255 visible ASCII characters.";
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

function isSameRequest(stored: StoredResponse, write: IdempotentWrite): boolean {
  const requested = write.idempotency.fingerprint;
  if (stored.fingerprint.some((byte, i) => byte !== requested[i])) return false;
  const failed = failedPreconditionOf(stored);
  if (failed === null) return stored.apiKey === APIS[write.api].key;
  // The fingerprint does not cover `If-Match`. A request with other ETags is a correction, not a
  // retry.
  return failed.expected === etagOf(write.precondition?.etags ?? null);
}

function failedPreconditionOf(stored: StoredResponse): FailedPrecondition | null {
  const body = stored.apiKey === APIS.envelope.key ? bodyOf(stored) : null;
  return body && FailedPrecondition.fromEnvelope(body as ResponseOf<"envelope">);
}

function storedResponseRecord(
  write: IdempotentWrite,
  response: object,
  expirationMs: number,
): NewRecord {
  if (response instanceof FailedPrecondition) {
    const enveloped = { ...write, api: "envelope", version: 0 } as const;
    return storedResponseRecord(enveloped, response.toEnvelope(), expirationMs);
  }
  const { api, version, caller, idempotency } = write;
  const { key: apiKey, response: schema }: Api = APIS[api];
  const { key, fingerprint } = idempotency;
  const data = {
    principal: caller.principal,
    key,
    fingerprint,
    apiKey,
    apiVersion: version,
    answer: encode(schema, version, response as never),
    expirationTimestamp: BigInt(expirationMs),
  };
  return { type: "rememberedAnswer", version: 0, data } as const;
}

/** Replies with the stored response and the offset of the change, once the change is committed. */
function replay(
  { scope, pipeline }: ActiveController,
  { api, responder }: IdempotentWrite,
  stored: StoredResponse,
): void {
  const { offset, epoch, apiVersion } = stored;
  const body = bodyOf(stored);
  if (body === null) {
    const message = `The stored response has the unsupported version ${apiVersion}; another release wrote it.`;
    responder.refuse(ErrorCode.UNSUPPORTED_VERSION, message);
    return;
  }
  const at = { offset, epoch: epoch ?? scope.metadata.log.epochAt(offset), replayed: true };
  const failed = failedPreconditionOf(stored);
  const reply =
    failed === null
      ? ({ kind: "written", api, body, ...at } as const)
      : ({ kind: "precondition-failed", etag: failed.etag, ...at } as const);
  pipeline.confirm(
    // Drop `nothingWritten`, because the first attempt may still be committed.
    (error, message) => responder.refuse(error, message),
    () => replyToGateway(responder, reply),
  );
}

/**
 * Whether the caller may make at least part of the change. Logs no denial, since the handler will.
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
