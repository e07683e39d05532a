/**
 * The hand-written part of `client.acls`. All of these calls fail with error code 40002 if ACLs are
 * off, which means that the cluster neither requires access tokens nor has an authorizer.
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
 * Selects the ACLs to delete. Four fields are required, so that a forgotten field does not delete
 * more than you intended.
 */
export type AclDeletion = AclFilter &
  Pick<AclEntry, "resource_type" | "pattern_type" | "operation" | "permission">;

export class AclsArea extends AclsEndpoints {
  /**
   * Lists the ACLs that match the filter.
   *
   * @throws {QuorateError} 40002 if ACLs are off.
   */
  search(filter: AclFilter = {}, options: ListOptions = {}): Listing<KafkaAclList> {
    return this.calls.list("searchAcls", { query: { ...filter } }, options);
  }

  /**
   * Creates several ACLs, each of which succeeds or fails on its own. The response's `value` lists
   * the failures, and is empty if all ACLs were created.
   *
   * @throws {QuorateError} 40002 if all the ACLs are invalid, or if ACLs are off.
   */
  createMany(
    acls: readonly AclEntry[],
    options: WriteOptions = {},
  ): Promise<ApiResponse<AclFailures["failures"]>> {
    return failuresOf(this.calls.call("createAcls", { body: { data: acls } }, options));
  }

  /**
   * Deletes all the ACLs that match the filter, and returns them.
   *
   * @throws {QuorateError} 40002 if the filter matches too many ACLs, or if ACLs are off.
   */
  delete(filter: AclDeletion, options: WriteOptions = {}): Promise<ApiResponse<KafkaAclsDeleted>> {
    return this.calls.call("deleteAcls", { query: { ...filter } }, options);
  }
}
