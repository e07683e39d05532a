/** Requests that change nothing and whose response shows whether the principal has a permission. */

import { ErrorCode } from "../../../src/base/error-code.ts";
import { AclOperation } from "../../../src/protocol/acl-vocabulary.ts";
import type { ApiName, RequestInit } from "../../../src/protocol/apis.ts";
import { ConfigResource } from "../../../src/state/model/metadata-view.ts";

interface ProbeOf<N extends ApiName> {
  readonly api: N;
  /** The operation that the request needs. */
  readonly operation: number;
  /**
   * True when the operation is on the cluster, false when it is on the topic that the request
   * names.
   */
  readonly onCluster: boolean;
  readonly body: (name: string) => RequestInit<N>;
}

type AnyProbe = { [N in ApiName]: ProbeOf<N> }[ApiName];

const timeoutMs = 3000;

export const PROBES: readonly AnyProbe[] = [
  {
    api: "createTopics",
    operation: AclOperation.CREATE,
    onCluster: false,
    body: (name) => ({
      topics: [{ name, numPartitions: 1, replicationFactor: 1 }],
      validateOnly: true,
      timeoutMs,
    }),
  },
  {
    api: "createPartitions",
    operation: AclOperation.ALTER,
    onCluster: false,
    body: (name) => ({ topics: [{ name, count: 2, assignments: null }], timeoutMs }),
  },
  {
    api: "incrementalAlterConfigs",
    operation: AclOperation.ALTER_CONFIGS,
    onCluster: false,
    body: (resourceName) => ({
      resources: [{ resourceType: ConfigResource.TOPIC, resourceName, configs: [] }],
      validateOnly: true,
    }),
  },
  {
    api: "electLeaders",
    operation: AclOperation.ALTER,
    onCluster: true,
    body: () => ({ topicPartitions: [], timeoutMs }),
  },
  {
    api: "alterClientQuotas",
    operation: AclOperation.ALTER_CONFIGS,
    onCluster: true,
    body: () => ({
      entries: [
        {
          entity: [{ entityType: "user", entityName: "nobody" }],
          ops: [{ key: "request_percentage", value: 50, remove: false }],
        },
      ],
      validateOnly: true,
    }),
  },
  {
    api: "listPartitionReassignments",
    operation: AclOperation.DESCRIBE,
    onCluster: true,
    body: () => ({ topics: [], timeoutMs }),
  },
];

const REFUSALS: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
]);
/** Errors returned before the ACLs are checked. */
const SAYS_NOTHING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

/** Whether the principal has the permission; null when the response does not show it. */
export function verdictOf(codes: ReadonlySet<number>): boolean | null {
  for (const code of codes) {
    if (SAYS_NOTHING.has(code)) return null;
    if (REFUSALS.has(code)) return false;
  }
  return true;
}
