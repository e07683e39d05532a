/**
 * Access control lists. These calls fail with error code 40002 if the cluster neither requires
 * access tokens nor has an authorizer.
 */

import { failuresOf } from "../calls/calls.ts";
import type { Listing } from "../calls/listing.ts";
import type { AclFailures, KafkaAcl, KafkaAclList, KafkaAclsDeleted } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, WriteOptions } from "../http/call-options.ts";
import { AclsEndpoints } from "./generated.ts";

/** An access control entry. */
export type AclEntry = Omit<KafkaAcl, "kind" | "metadata" | "cluster_id">;

/**
 * Absent fields match any value. The pattern type MATCH finds every pattern that covers the
 * resource name.
 */
export type AclFilter = { readonly [N in keyof AclEntry]?: AclEntry[N] | undefined };

/**
 * A filter for deletion. Its enumerations are required, so that an omission does not delete more
 * than intended.
 */
export type AclDeletion = AclFilter &
  Pick<AclEntry, "resource_type" | "pattern_type" | "operation" | "permission">;

export class AclsArea extends AclsEndpoints {
  search(filter: AclFilter = {}, options: ListOptions = {}): Listing<KafkaAclList> {
    return this.calls.list("searchAcls", { query: { ...filter } }, options);
  }

  /** Creates several ACLs. The value contains the failures; it is empty when all were created. */
  createMany(
    acls: readonly AclEntry[],
    options: WriteOptions = {},
  ): Promise<ApiResponse<AclFailures["failures"]>> {
    return failuresOf(this.calls.call("createAcls", { body: { data: acls } }, options));
  }

  /** Deletes all matching ACLs; the value contains them. */
  delete(filter: AclDeletion, options: WriteOptions = {}): Promise<ApiResponse<KafkaAclsDeleted>> {
    return this.calls.call("deleteAcls", { query: { ...filter } }, options);
  }
}
