/** Handlers for creating, deleting and extending topics. */

import { decideCreatePartitions } from "../../../state/topics/decide-create-partitions.ts";
import { decideCreateTopics } from "../../../state/topics/decide-create-topics.ts";
import { decideDeleteTopics } from "../../../state/topics/decide-delete-topics.ts";
import {
  callerTopicPermissions,
  isTopicHidden,
} from "../../authorization/caller-topic-permissions.ts";
import { type Handlers, LINEARIZABLE, mutation } from "./handler.ts";
import { withMutationQuota } from "./mutation-throttle.ts";

/** The first versions whose clients know THROTTLING_QUOTA_EXCEEDED. */
const STRICT_SINCE = { createTopics: 6, deleteTopics: 5, createPartitions: 3 } as const;

export const TOPIC_HANDLERS = {
  createTopics: mutation(
    (quorum, request, context) =>
      withMutationQuota(quorum, context, STRICT_SINCE.createTopics, (quota) =>
        decideCreateTopics(request, quorum.view(), {
          prng: quorum.prng,
          version: context.version,
          defaults: {
            partitions: quorum.config.numPartitions,
            replicationFactor: quorum.config.defaultReplicationFactor,
          },
          permissions: callerTopicPermissions(context.caller),
          isHidden: (name) => isTopicHidden(context.caller, name),
          isShuttingDown: (broker) => quorum.sessions.isShuttingDown(broker),
          quota,
        }),
      ),
    LINEARIZABLE,
  ),
  deleteTopics: mutation(
    (quorum, request, context) =>
      withMutationQuota(quorum, context, STRICT_SINCE.deleteTopics, (quota) =>
        decideDeleteTopics(request, quorum.view(), {
          version: context.version,
          enabled: quorum.config.deleteTopicEnable,
          permissions: callerTopicPermissions(context.caller),
          quota,
        }),
      ),
    LINEARIZABLE,
  ),
  createPartitions: mutation(
    (quorum, request, context) =>
      withMutationQuota(quorum, context, STRICT_SINCE.createPartitions, (quota) =>
        decideCreatePartitions(request, quorum.view(), {
          prng: quorum.prng,
          permissions: callerTopicPermissions(context.caller),
          isShuttingDown: (broker) => quorum.sessions.isShuttingDown(broker),
          quota,
        }),
      ),
    LINEARIZABLE,
  ),
} satisfies Handlers;
