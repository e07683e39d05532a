/**
 * Builds ACLs for tests. Omitted fields make an ALLOW of READ on a literal topic for User:alice
 * from any host.
 */

import { Prng } from "../../../../src/base/prng.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { clusterState } from "../cluster-state.ts";
import { record, type StateUnderTest } from "../records.ts";

export type Creation = RequestOf<"createAcls">["creations"][number];
export type Filter = RequestOf<"deleteAcls">["filters"][number];

export function acl(changes: Partial<Creation> = {}): Creation {
  return {
    resourceType: ResourceType.TOPIC,
    resourceName: "orders",
    resourcePatternType: PatternType.LITERAL,
    principal: "User:alice",
    host: "*",
    operation: AclOperation.READ,
    permissionType: Permission.ALLOW,
    ...changes,
  };
}

/** A filter that matches every ACL, except for the given fields. */
export function aclFilter(changes: Partial<Filter> = {}): Filter {
  return {
    resourceTypeFilter: ResourceType.ANY,
    resourceNameFilter: null,
    patternTypeFilter: PatternType.ANY,
    principalFilter: null,
    hostFilter: null,
    operation: AclOperation.ANY,
    permissionType: Permission.ANY,
    ...changes,
  };
}

const ids = Prng.fromNumber(4711);

/** The record of an ACL with a new id. */
function aclRecord({ resourcePatternType: patternType, ...entry }: Creation) {
  return record("accessControlEntry", { ...entry, patternType, id: randomUuid(ids) });
}

/** Stores ACLs without the limits on new ones, as an import does. */
export function importAcls(cluster: Cluster, creations: readonly Creation[]): void {
  const { leadership } = cluster.parts(cluster.leader());
  leadership.active!.pipeline.append({ records: creations.map(aclRecord), atomic: false });
  cluster.deliver(cluster.leader(), { kind: "tick" });
  cluster.run(100);
}

/** A state with these ACLs at the newest metadata.version. */
export function stateWithAcls(
  creations: readonly Creation[] = [],
  { metadataVersion = 33 } = {},
): StateUnderTest {
  const state = clusterState([], { metadataVersion });
  if (creations.length > 0) state.apply(...creations.map(aclRecord));
  return state;
}

/** An ACL, followed by one for each field that differs from it only in that field. */
export const SIMILAR_ACLS = [
  {},
  { resourceType: ResourceType.GROUP },
  { resourceName: "orders2" },
  { resourcePatternType: PatternType.PREFIXED },
  { principal: "User:*" },
  { host: "10.0.0.0/8" },
  { operation: AclOperation.ALL },
  { permissionType: Permission.DENY },
].map(acl);
