/**
 * AlterConfigs (KIP-133): replaces all configs of a resource; configs that the request omits are
 * deleted.
 */

import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { stringHashCode, timelineOrder } from "../java/hash-order.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import type { ConfigChange } from "./config-alteration.ts";
import type { ConfigResourceName } from "./config-records.ts";
import { alterConfigsResult } from "./config-resources.ts";
import {
  type AlterConfigsContext,
  decideAlterations,
  type PlannedChanges,
} from "./decide-alterations.ts";

type Request = RequestOf<"alterConfigs">;
type RequestedConfig = Request["resources"][number]["configs"][number];

/** Error codes: those of IncrementalAlterConfigs. Loggers are refused with INVALID_REQUEST. */
export function* decideAlterConfigs(
  { resources, validateOnly }: Request,
  view: MetadataView,
  context: AlterConfigsContext,
): Steps<Decision<ResponseInit<"alterConfigs">>> {
  const decided = yield* decideAlterations(resources, view, {
    ...context,
    validateOnly,
    listsAll: true,
    plan: (resource, configs) => plan(view, resource, configs),
  });
  if (decided instanceof Refusal) {
    const responses = resources.map((resource) => alterConfigsResult(resource, decided));
    return responseOnly({ responses });
  }
  const { records, groups, responses } = decided;
  return { records, atomic: true, groups, response: { responses } };
}

function plan(
  view: MetadataView,
  resource: ConfigResourceName,
  configs: readonly RequestedConfig[],
): PlannedChanges {
  // If a name is repeated, the last value wins.
  const requested = new HashedMap<string | null>();
  for (const { name, value } of configs) requested.set(name, value);
  const current = view.configs(resource.resourceType, resource.resourceName);
  const changes: ConfigChange[] = [];
  for (const [name, value] of requested.entries()) {
    const unchanged = value === (current.get(name) ?? null);
    // A config record makes brokers reload their key and trust stores, even if the value is
    // unchanged (KAFKA-14136).
    if (unchanged && resource.resourceType !== ConfigResource.BROKER) continue;
    changes.push({ name, value });
  }
  const omitted = [...current.keys()].filter((name) => !requested.has(name));
  for (const name of timelineOrder(omitted, stringHashCode)) changes.push({ name, value: null });
  return changes;
}
