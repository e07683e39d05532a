/**
 * Checks the two kinds of precondition that an HTTP change can have: an `If-Match` header, and the
 * offset that a registering broker has observed. `WriteRequest` calls these right before the
 * decision, on the same state.
 */

import { present } from "../../../../base/assert.ts";
import { ErrorCode } from "../../../../base/error-code.ts";
import type { RequestOf } from "../../../../protocol/apis.ts";
import { decideRepeatedHttpRegistration } from "../../../../state/brokers/decide-broker-registration.ts";
import { responseOnly } from "../../../../state/model/decision.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import type { ResponseRecords } from "../../../active/commit-pipeline.ts";
import type { Precondition, TaggedResource } from "../../../call-data/api.ts";
import { type ResponseSender, replyToGateway } from "../../../quorum/responder.ts";
import type { Turn } from "../../dispatch/request.ts";
import { etagOf, topicEtag } from "../../reads/queries/etag.ts";
import { configsOf, etagOfConfigs } from "../../reads/queries/read-configs.ts";
import { preconditionDenial } from "../../reads/queries/read-permissions.ts";
import { CHANGE_TIMEOUT_MS } from "./gateway-change.ts";
import { FailedPrecondition } from "./stored-reply.ts";

/** Null when the resource does not exist. */
function currentEtag(view: MetadataView, tagged: TaggedResource): string | null {
  if (tagged.kind === "configs") {
    const configs = configsOf(view, tagged.resource);
    return configs === null ? null : etagOfConfigs(view, tagged.resource, configs);
  }
  const topic = view.topicByName(tagged.name);
  if (topic === null) return null;
  return topicEtag(topic, view.replicationFactor(topic.topicId));
}

/**
 * The current ETag of the resource if the precondition fails; null if it holds. It also holds for a
 * resource that does not exist: the change itself then returns the right error.
 */
function conflictingEtag(view: MetadataView, precondition: Precondition): string | null {
  const { resource, etags } = precondition;
  const current = currentEtag(view, resource);
  if (current === null || etags.includes("*") || etags.includes(current)) return null;
  return current;
}

/**
 * Returns false after refusing a change whose precondition fails. To be called in the turn in which
 * the change is decided, so that no other change comes in between.
 */
export function checkPrecondition(
  { scope, pipeline }: ActiveController,
  precondition: Precondition,
  { caller, responder, nowMs }: Turn,
  responseRecords: ResponseRecords | undefined,
): boolean {
  const denial = preconditionDenial(precondition.resource, caller);
  if (denial !== null) {
    replyToGateway(responder, denial.reply);
    return false;
  }
  const etag = conflictingEtag(scope.metadata.view(), precondition);
  if (etag === null) return true;
  const respond: ResponseSender["respond"] = (_, asOf) => {
    const { offset, epoch } = present(asOf, "A write has an offset");
    replyToGateway(responder, { kind: "precondition-failed", etag, offset, epoch });
  };
  // Store the refusal. The resource could return to its old ETag, and a delayed attempt would then
  // succeed.
  pipeline.write(
    responseOnly(new FailedPrecondition(etagOf(precondition.etags), etag)),
    { respond, refuse: responder.refuse },
    { deadlineMs: nowMs + CHANGE_TIMEOUT_MS, linearizable: true, responseRecords },
  );
  return false;
}

/**
 * Stops a delayed registration from a crashed process from evicting its successor. A session does
 * not always prevent that: the successor has none before its first heartbeat, or while it is fenced
 * after a failover.
 *
 * Returns false after refusing the request with DUPLICATE_BROKER_REGISTRATION. The refusal needs no
 * read barrier, because a live sender just reads a newer offset and retries.
 */
export function checkRegistrationOrder(
  { scope }: ActiveController,
  request: RequestOf<"brokerRegistration">,
  observedOffset: number,
  { responder }: Turn,
): boolean {
  const view = scope.metadata.view();
  const current = view.broker(request.brokerId);
  if (current === null || current.registrationOffset <= observedOffset) return true;
  // A retry of the current registration is harmless, because it writes nothing.
  if (decideRepeatedHttpRegistration(request, view) !== null) return true;
  const message = `Another request has registered broker ${request.brokerId} after offset ${observedOffset}. Retry the request. If it has an observed_offset, read a new offset first.`;
  responder.refuse(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message, true);
  return false;
}
