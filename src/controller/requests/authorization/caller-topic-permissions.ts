/**
 * The permissions of a caller on topics. CREATE and DELETE can also be granted on the cluster, for
 * all topics.
 */

import { once } from "../../../base/once.ts";
import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { TopicPermissions } from "../../../state/topics/topic-permissions.ts";
import { onCluster, onTopic } from "./authorization.ts";
import type { Caller } from "./caller.ts";

/** Checks that only decide what a response shows are quiet: their denials are not logged. */
export function callerTopicPermissions(caller: Caller): TopicPermissions {
  const { CREATE, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER } = AclOperation;
  const quiet = { quiet: true };
  const canCreateAny = once(() => caller.authorize(onCluster(CREATE), quiet));
  const canDeleteAny = once(() => caller.authorize(onCluster(DELETE), quiet));
  return {
    mayCreate: (name) => canCreateAny() || caller.authorize(onTopic(CREATE, name)),
    mayDescribeConfigs: (name) => caller.authorize(onTopic(DESCRIBE_CONFIGS, name), quiet),
    mayDescribe: (name) => canDeleteAny() || caller.authorize(onTopic(DESCRIBE, name)),
    mayDelete: (name) => canDeleteAny() || caller.authorize(onTopic(DELETE, name)),
    mayAlter: (name) => caller.authorize(onTopic(ALTER, name)),
  };
}

/**
 * Whether an error message must avoid naming this topic. Only the HTTP API promises that. Kafka
 * clients get the same messages as from Kafka.
 */
export function isTopicHidden(caller: Caller, name: string): boolean {
  return (
    caller.kind === "token" &&
    !caller.authorize(onTopic(AclOperation.DESCRIBE, name), { quiet: true })
  );
}
