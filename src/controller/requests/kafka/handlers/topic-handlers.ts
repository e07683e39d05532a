/** Handlers for creating, deleting and extending topics. */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import type { Steps } from "../../../../base/steps.ts";
import type { Decision } from "../../../../state/model/decision.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import { principalParts } from "../../../../state/model/principal.ts";
import type { PolicyGuard } from "../../../../state/model/topic-policy.ts";
import {
  type MutationQuota,
  type TopicDecision,
  UNLIMITED,
} from "../../../../state/quotas/mutation-quota.ts";
import { decideCreatePartitions } from "../../../../state/topics/decide-create-partitions.ts";
import { decideCreateTopics } from "../../../../state/topics/decide-create-topics.ts";
import { decideDeleteTopics } from "../../../../state/topics/decide-delete-topics.ts";
import type { DecisionScope } from "../../../active/decision-scope.ts";
import { isExemptFromQuotas } from "../../authorization/caller.ts";
import {
  callerTopicPermissions,
  isTopicHidden,
} from "../../authorization/caller-topic-permissions.ts";
import { topic } from "../../dispatch/resource-names.ts";
import type { Declarations } from "./declaration.ts";
import { mutation, type RequestContext } from "./handler.ts";

/**
 * Decides within the mutation quota of the caller. From version `strictSince`, a topic that exceeds
 * the quota is refused with THROTTLING_QUOTA_EXCEEDED. Older clients do not know that error: they
 * only get a throttle time.
 */
export function* withMutationQuota<R extends object>(
  scope: DecisionScope,
  context: RequestContext,
  strictSince: number,
  decide: (quota: MutationQuota) => Steps<TopicDecision<R>>,
): Steps<Decision<R & { readonly throttleTimeMs?: number }>> {
  const quota = quotaOf(scope, context, context.version >= strictSince);
  const decision = yield* decide(quota);
  if (decision.quotaUsage === undefined) return decision;
  scope.mutationQuotas.charge(quota, decision.quotaUsage);
  const { throttleTimeMs } = decision.quotaUsage;
  if (throttleTimeMs === 0) return decision;
  return { ...decision, response: { ...decision.response, throttleTimeMs } };
}

/** Decides within the topic policies and the mutation quota. */
function withLimits<R extends object>(
  view: MetadataView,
  scope: DecisionScope,
  context: RequestContext,
  strictSince: number,
  decide: (quota: MutationQuota, policies: PolicyGuard | undefined) => Steps<TopicDecision<R>>,
) {
  return scope.policies.enforcing(view, context, (policies) =>
    withMutationQuota(scope, context, strictSince, (quota) => decide(quota, policies)),
  );
}

function quotaOf(
  { mutationQuotas, metadata }: DecisionScope,
  { caller, nowMs }: RequestContext,
  strict: boolean,
): MutationQuota {
  if (isExemptFromQuotas(caller)) return UNLIMITED;
  const clientId = caller.kind === "connection" ? caller.clientId : "";
  const client = { user: principalParts(caller.principal).name, clientId };
  return mutationQuotas.of(client, metadata.committedView(), { strict, nowMs });
}

/** The first versions whose clients know THROTTLING_QUOTA_EXCEEDED. */
const STRICT_SINCE = { createTopics: 6, deleteTopics: 5, createPartitions: 3 } as const;

export const TOPIC_APIS = {
  createTopics: {
    permission: "per-resource",
    lane: "client",
    resources: ({ topics }) => topics.map(({ name }) => topic(name)),
    batch: { recordTypes: ["topic"], results: ({ topics }) => topics },
    errorBody: ({ topics }, error) => ({ topics: topics.map(({ name }) => ({ name, ...error })) }),
    handle: mutation((view, request, context, scope) =>
      withLimits(view, scope, context, STRICT_SINCE.createTopics, (quota, policies) =>
        decideCreateTopics(request, view, {
          prng: scope.prng,
          version: context.version,
          // The gateway does not use the configs. Its responses are stored in the log, where the
          // configs would take five times as much space as the topic.
          omitsConfigs: context.responder.transport === "http",
          defaults: {
            partitions: scope.settings.config.numPartitions,
            replicationFactor: scope.settings.config.defaultReplicationFactor,
          },
          permissions: callerTopicPermissions(context.caller),
          isHidden: (name) => isTopicHidden(context.caller, name),
          isShuttingDown: (broker) => scope.sessions.isShuttingDown(broker),
          capacityRefusal: (partitions) => capacityRefusal(scope, partitions, context.nowMs),
          quota,
          policies,
        }),
      ),
    ),
  },
  deleteTopics: {
    permission: "per-resource",
    lane: "client",
    resources: ({ topics, topicNames }) =>
      [...topicNames, ...topics.map(({ name, topicId }) => name ?? topicId)].map(topic),
    batch: { recordTypes: ["removeTopic"], results: ({ responses }) => responses },
    // Each version has only one of the two lists.
    errorBody: ({ topics, topicNames }, { errorCode }) => ({
      responses: [
        ...topicNames.map((name) => ({ name, errorCode })),
        ...topics.map(({ name, topicId }) => ({ name, topicId, errorCode })),
      ],
    }),
    handle: mutation((view, request, context, scope) =>
      withLimits(view, scope, context, STRICT_SINCE.deleteTopics, (quota, policies) =>
        decideDeleteTopics(request, view, {
          version: context.version,
          enabled: scope.settings.config.deleteTopicEnable,
          permissions: callerTopicPermissions(context.caller),
          quota,
          policies,
        }),
      ),
    ),
  },
  createPartitions: {
    permission: "per-resource",
    lane: "client",
    resources: ({ topics }) => topics.map(({ name }) => topic(name)),
    batch: { recordTypes: ["partition"], results: ({ results }) => results },
    errorBody: ({ topics }, error) => ({ results: topics.map(({ name }) => ({ name, ...error })) }),
    handle: mutation((view, request, context, scope) =>
      withLimits(view, scope, context, STRICT_SINCE.createPartitions, (quota, policies) =>
        decideCreatePartitions(request, view, {
          prng: scope.prng,
          permissions: callerTopicPermissions(context.caller),
          isShuttingDown: (broker) => scope.sessions.isShuttingDown(broker),
          capacityRefusal: (partitions) => capacityRefusal(scope, partitions, context.nowMs),
          quota,
          policies,
        }),
      ),
    ),
  },
} satisfies Declarations;

/**
 * Applies quorate.max.partitions. Refuses nothing until the controller has counted its partitions.
 */
function capacityRefusal(
  { settings, metadata }: DecisionScope,
  added: number,
  nowMs: number,
): Refusal | null {
  const { maxPartitions } = settings.config;
  const { endOffset, counter } = metadata.log;
  // Every partition takes at least one record, so a log this short cannot exceed the limit.
  if (endOffset + added <= maxPartitions) return null;
  counter.onCommit(metadata.committedEndOffset);
  const existing = counter.newestPartitions(() => metadata.committedView(), nowMs) ?? 0;
  if (existing + added <= maxPartitions) return null;
  const message = `The cluster cannot have more than ${maxPartitions} partitions (quorate.max.partitions).`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}
