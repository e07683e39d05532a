/**
 * Preconditions of changes (`If-Match`, and the offset that a registering broker has observed),
 * checked on the state by which the change is decided.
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
import { etagOf, topicEtag } from "../../queries/etag.ts";
import { configsOf, etagOfConfigs } from "../../queries/read-configs.ts";
import { preconditionDenial } from "../../queries/read-permissions.ts";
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
  // The refusal is stored, because a resource can return to its former ETag before a late attempt.
  pipeline.write(
    responseOnly(new FailedPrecondition(etagOf(precondition.etags), etag)),
    { respond, refuse: responder.refuse },
    { deadlineMs: nowMs + CHANGE_TIMEOUT_MS, linearizable: true, responseRecords },
  );
  return false;
}

/**
 * Returns false after refusing a registration that a newer one has overtaken. Its sender may be
 * dead, and must not replace its successor. No session protects the successor before its first
 * heartbeat, or while it is fenced after a failover. A live sender observes a newer offset and
 * tries again, so the refusal needs no read barrier.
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
  // That decision writes nothing.
  if (decideRepeatedHttpRegistration(request, view) !== null) return true;
  const message = `Another request has registered broker ${request.brokerId} after offset ${observedOffset}. Repeat the request, and if it has an observed_offset, read that again first.`;
  responder.refuse(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message, true);
  return false;
}
