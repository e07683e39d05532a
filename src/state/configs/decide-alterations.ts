/**
 * The common part of AlterConfigs and IncrementalAlterConfigs. Each resource is accepted or refused as a whole; the
 * records of all accepted resources are atomic.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { BATCH_TOO_LARGE, MAX_RECORDS_PER_USER_OP } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { alterationRefusal, type ConfigChange } from "./config-alteration.ts";
import { type ConfigResourceName, clearElrRecords, configRecord } from "./config-records.ts";
import {
  type AlterConfigsResult,
  alterConfigsResult,
  type ConfigPermissions,
  type RequestedResource,
  sortResources,
} from "./config-resources.ts";
import { restrictedValueRefusal, storedValueSteps, validationSteps } from "./config-validation.ts";

export interface AlterConfigsContext {
  readonly permissions: ConfigPermissions;
  /** True when a broker has forwarded the request. */
  readonly forwarded: boolean;
  /** Whether the caller lacks ALTER on the cluster; false when absent. */
  readonly isRestricted?: () => boolean;
}

/** Refuses all resources of a request, not only the one at which the error was found. */
export class RequestRefusal extends Refusal {}

/** About two million characters. No other change runs while they are parsed, however small the request is. */
const MAX_STORED_STEPS = 65_536;
const TOO_MANY_STORED = new RequestRefusal(
  ErrorCode.POLICY_VIOLATION,
  "The resources of this request have too many long values already. Divide the request.",
);

/** The changes that a request makes to one resource, or why it is refused. */
export type PlannedChanges = readonly ConfigChange[] | Refusal;

interface Alterations<R> extends AlterConfigsContext {
  readonly validateOnly: boolean;
  plan(resource: R & ConfigResourceName): PlannedChanges;
}

type ConfigRecord = ReturnType<typeof configRecord>;

interface DecidedAlterations {
  readonly records: readonly NewRecord[];
  readonly responses: readonly AlterConfigsResult[];
}

/** Returns a refusal when it applies to every resource of the request. */
export function* decideAlterations<
  R extends RequestedResource & { readonly configs: readonly ConfigChange[] },
>(
  resources: readonly R[],
  view: MetadataView,
  { plan, permissions, forwarded, validateOnly, isRestricted }: Alterations<R>,
): Steps<DecidedAlterations | RequestRefusal> {
  const { accepted, refused } = yield* sortResources(resources, permissions);
  const configs: ConfigRecord[] = [];
  const responses = [...refused];
  let storedSteps = 0;
  for (const resource of accepted) {
    if (responses.length > 0) yield;
    yield* validationSteps(resource.configs);
    const changes = plan(resource);
    if (changes instanceof RequestRefusal) return changes;
    const refusal =
      changes instanceof Refusal
        ? changes
        : (alterationRefusal(view, { ...resource, changes }, { forwarded }) ??
          restrictedValueRefusal(resource.resourceType, changes, isRestricted));
    if (refusal === null && !(changes instanceof Refusal)) {
      for (const { name, value } of changes) configs.push(configRecord(resource, name, value));
    }
    responses.push(alterConfigsResult(resource, refusal));
    const steps = storedValueSteps(view.configs(resource.resourceType, resource.resourceName));
    storedSteps += steps;
    if (storedSteps > MAX_STORED_STEPS && accepted.length > 1) return TOO_MANY_STORED;
    yield* countSteps(steps);
  }
  const records: NewRecord[] = [...configs, ...clearElrRecords(view, configs)];
  if (records.length > MAX_RECORDS_PER_USER_OP) {
    return new RequestRefusal(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE);
  }
  return { records: validateOnly ? [] : records, responses };
}
