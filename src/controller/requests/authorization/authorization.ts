/** Checks the permission that a Kafka API requires (KIP-11, KIP-500) before its handler runs. */

import { ErrorCode } from "../../../base/error-code.ts";
import { Refusal } from "../../../base/refusal.ts";
import { AclOperation, CLUSTER_NAME, ResourceType } from "../../../protocol/acl-vocabulary.ts";
import { APIS, type ApiName } from "../../../protocol/apis.ts";
import { notControllerMessage } from "../../quorum/not-controller.ts";
import { isBrokerPrincipal } from "./broker-principal.ts";
import type { Caller } from "./caller.ts";

const { CLUSTER_ACTION, ALTER, ALTER_CONFIGS, DESCRIBE } = AclOperation;

/**
 * What an API requires:
 * - An ACL operation on the cluster. CLUSTER_ACTION marks the APIs of brokers and controllers.
 * - "per-resource", if its handler checks the permission for each resource in the request.
 * - "none", if it needs no ACL.
 */
export type ApiPermission = keyof typeof AclOperation | "per-resource" | "none";

/** Why the caller must not use the API at all, or null. */
export function authorizationRefusal(
  api: ApiName,
  permission: ApiPermission,
  caller: Caller,
): Refusal | null {
  // Kafka's tools start with DescribeCluster, even through a bridge, which has a broker's token.
  // The response only lists endpoints that a broker can read in the log anyway.
  const isBrokerLookup = api === "describeCluster" && isBrokerPrincipal(caller.principal);
  const operation = isBrokerLookup ? "DESCRIBE" : permission;
  if (operation === "none") return null;
  if (!caller.isAuthorizerReady) {
    // The cluster may have no authorizer, so clients must get an error that they retry.
    if (caller.isAuthorizerUnknown === true && api !== "fetch" && api !== "fetchSnapshot")
      return new Refusal(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1));
    // A broker retries after this error, whereas CLUSTER_AUTHORIZATION_FAILED would shut it down.
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "The ACLs are not known yet.");
  }
  if (operation === "per-resource" || caller.authorize(onCluster(AclOperation[operation])))
    return null;
  // Over HTTP we need no message, because the gateway names the permission that its route requires.
  if (caller.kind !== "connection") return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  const message = `Request ${APIS[api].name} needs ${operation} permission.`;
  return new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message);
}

/** The operations that Kafka defines on the cluster. */
const CLUSTER_OPERATIONS = [
  AclOperation.CREATE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  AclOperation.DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  AclOperation.IDEMPOTENT_WRITE,
];

/** The operations that Kafka defines on a topic. */
export const TOPIC_OPERATIONS = [
  AclOperation.READ,
  AclOperation.WRITE,
  AclOperation.CREATE,
  AclOperation.DELETE,
  ALTER,
  DESCRIBE,
  AclOperation.DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
];

/**
 * The operations on the cluster that the caller has permission for (KIP-430), as a bit field: bit n
 * is operation n.
 */
export function clusterOperations(caller: Caller): number {
  if (!caller.authorize(onCluster(DESCRIBE))) return 0;
  return bitFieldOf(
    CLUSTER_OPERATIONS.filter((operation) =>
      caller.authorize(onCluster(operation), { quiet: true }),
    ),
  );
}

/**
 * The operations on a topic that the caller has permission for, as a bit field like that of
 * `clusterOperations`.
 */
export function topicOperations(caller: Caller, name: string): number {
  return bitFieldOf(
    TOPIC_OPERATIONS.filter((operation) =>
      caller.authorize(onTopic(operation, name), { quiet: true }),
    ),
  );
}

function bitFieldOf(operations: readonly number[]): number {
  return operations.reduce((bits, operation) => bits | (1 << operation), 0);
}

/** Describes an operation on the cluster, for `Caller.authorize`. */
export function onCluster(operation: number) {
  return { operation, resourceType: ResourceType.CLUSTER, resourceName: CLUSTER_NAME };
}

/** Describes an operation on a topic, for `Caller.authorize`. */
export function onTopic(operation: number, resourceName: string) {
  return { operation, resourceType: ResourceType.TOPIC, resourceName };
}
