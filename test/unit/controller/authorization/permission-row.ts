/**
 * The form in which tests state the permission that an API requires, and the response of Apache
 * Kafka 4.4.0 without it.
 */

import type { Uuid } from "../../../../src/base/uuid.ts";
import { AclOperation, nameOf, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection.ts";
import { acl, type Creation } from "../../state/acls/acls.ts";

/** An existing topic. */
export const TOPIC = "events";
export const CLUSTER_DENIED = 31;
export const TOPIC_DENIED = 29;

export interface Row<N extends ApiName> {
  body(topicId: Uuid): RequestInit<N>;
  /** The ACL that grants the required permission; null when none is required. */
  readonly acl: Creation | null;
  /**
   * A part of the response without the ACL, or of every response when none is required. For
   * DescribeUserScramCredentials and DescribeDelegationToken it is the response of Kafka's brokers,
   * because its controllers do not serve them.
   */
  readonly refusal: object;
  /** True for an API that is refused on Kafka connections, even with the ACL. */
  readonly peersOnly?: boolean;
}

export type Rows<N extends ApiName> = { readonly [K in N]: Row<K> };

export function onCluster(operation: number): Creation {
  return acl({
    resourceType: ResourceType.CLUSTER,
    resourceName: "kafka-cluster",
    operation,
    principal: "User:ANONYMOUS",
  });
}

export function onTopic(operation: number, resourceName = TOPIC): Creation {
  return acl({ resourceName, operation, principal: "User:ANONYMOUS" });
}

export function denied(api: ApiName, operation: number) {
  const needs = `Request ${APIS[api].name} needs ${nameOf(AclOperation, operation)} permission.`;
  return { errorCode: CLUSTER_DENIED, errorMessage: needs };
}

/** The principal of an Envelope, serialized as by DefaultKafkaPrincipalBuilder. */
export function principalBytes(name: string, type = "User"): Uint8Array {
  return Uint8Array.from([0, 0, ...encode(defaultPrincipalData, 0, { type, name })]);
}
