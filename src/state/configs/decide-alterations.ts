/**
 * The common part of AlterConfigs and IncrementalAlterConfigs. Each resource is accepted or refused
 * as a whole; the records of all accepted resources are one batch if they fit.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { BATCH_TOO_LARGE, MAX_RECORDS_PER_USER_OP, type RecordGroup } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { alterationRefusal, type ConfigChange } from "./config-alteration.ts";
import { type ConfigResourceName, clearElrRecords, configRecord } from "./config-records.ts";
import {
  type AlterConfigsResult,
  alterConfigsResult,
  type ConfigPermissions,
  type RequestedResource,
  screenResources,
} from "./config-resources.ts";
import { storedValueSteps, validationSteps } from "./config-validation.ts";

export interface AlterConfigsContext {
  readonly permissions: ConfigPermissions;
  /** True when a broker has forwarded the request. */
  readonly forwarded: boolean;
  readonly policies?: PolicyGuard | undefined;
}

/** Refuses all resources of a request, not only the one at which the error was found. */
export class RequestRefusal extends Refusal {}

const TOO_LARGE = new RequestRefusal(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE);

/** The changes that a request makes to one resource, or why it is refused. */
export type PlannedChanges = readonly ConfigChange[] | Refusal;

interface Alterations<R> extends AlterConfigsContext {
  readonly validateOnly: boolean;
  plan(resource: R & ConfigResourceName): PlannedChanges;
}

type ConfigRecord = ReturnType<typeof configRecord>;

interface DecidedAlterations {
  readonly records: readonly NewRecord[];
  readonly groups: readonly RecordGroup[];
  readonly responses: readonly AlterConfigsResult[];
}

/** Decides each resource in turn. Returns a refusal only if it applies to the whole request. */
export function* decideAlterations<
  R extends RequestedResource & { readonly configs: readonly ConfigChange[] },
>(
  resources: readonly R[],
  view: MetadataView,
  { plan, permissions, forwarded, validateOnly, policies }: Alterations<R>,
): Steps<DecidedAlterations | RequestRefusal> {
  const { accepted, refused } = yield* screenResources(resources, permissions);
  const configs: ConfigRecord[] = [];
  const responses = [...refused];
  const groups: RecordGroup[] = [];
  let characters = 0;
  for (const resource of accepted) {
    if (responses.length > 0) yield;
    yield* validationSteps(resource.configs);
    const changes = plan(resource);
    if (changes instanceof RequestRefusal) return changes;
    let refusal =
      changes instanceof Refusal
        ? changes
        : alterationRefusal(view, { ...resource, changes }, { forwarded });
    if (policies && refusal === null && !(changes instanceof Refusal))
      refusal = yield* policies.checkingConfigs(resource, changes);
    if (refusal === null && !(changes instanceof Refusal)) {
      configs.push(...changes.map(({ name, value }) => configRecord(resource, name, value)));
      groups.push({ recordCount: changes.length });
      characters += changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    }
    // APPEND copies the stored value, so the size of the request does not bound the memory of its
    // records.
    if (characters > SIZE.changeBytes) return TOO_LARGE;
    responses.push(alterConfigsResult(resource, refusal));
    yield* countSteps(storedValueSteps(view.configs(resource.resourceType, resource.resourceName)));
  }
  const clearedElrs = clearElrRecords(view, configs);
  const records: NewRecord[] = [...configs, ...clearedElrs];
  if (records.length > MAX_RECORDS_PER_USER_OP) return TOO_LARGE;
  return {
    records: validateOnly ? [] : records,
    // An ELR must not outlive a change of min.insync.replicas. The records that clear it come last,
    // as in Kafka, so if there are any, the decision must not be split.
    groups: clearedElrs.length === 0 ? groups : [{ recordCount: records.length }],
    responses,
  };
}
