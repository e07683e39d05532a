/** Topic permissions of a caller, for tests of decisions about topics. */

import type { TopicPermissions } from "../../../../src/state/topics/topic-permissions.ts";

export const EVERY_PERMISSION: TopicPermissions = permissionsOf(() => true);

/** Permissions that call `may` with the operation and the name of the topic. */
export function permissionsOf(may: (operation: string, name: string) => boolean): TopicPermissions {
  return {
    mayCreate: (name) => may("create", name),
    mayDescribeConfigs: (name) => may("describe-configs", name),
    mayDescribe: (name) => may("describe", name),
    mayDelete: (name) => may("delete", name),
    mayAlter: (name) => may("alter", name),
  };
}
