/** Preconditions of changes (`If-Match`), checked on the state by which the change is decided. */

import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import type { Precondition, TaggedResource } from "../../../call-data/api.ts";
import { replyToGateway } from "../../../quorum/responder.ts";
import type { Turn } from "../../dispatch/request.ts";
import { topicEtag } from "../../queries/etag.ts";
import { configsOf, etagOfConfigs } from "../../queries/read-configs.ts";
import { preconditionDenial } from "../../queries/read-permissions.ts";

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
  { caller, responder }: Turn,
): boolean {
  const denial = preconditionDenial(precondition.resource, caller);
  if (denial !== null) {
    replyToGateway(responder, denial.reply);
    return false;
  }
  const etag = conflictingEtag(scope.metadata.view(), precondition);
  if (etag === null) return true;
  // The ETag may come from uncommitted records, or this controller may have been replaced.
  pipeline.confirm(responder.refuse, (at) => {
    replyToGateway(responder, { kind: "precondition-failed", etag, ...at });
  });
  return false;
}
