/** The response schemas of the registry of a deployment. */

import * as v from "valibot";
import { int } from "./common-schemas.ts";

const described = <S extends v.GenericSchema>(schema: S, text: string) =>
  v.pipe(schema as v.GenericSchema, v.description(text));

const RegisteredCluster = v.strictObject({
  kind: v.literal("RegisteredCluster"),
  name: v.string(),
  key: described(
    v.string(),
    "Identifies the cluster in Cloudflare's metrics, where its Durable Objects are named `<key>/controller-<id>`.",
  ),
  url: described(v.string(), "The base URL of the cluster's API, for clients and bridges."),
  state: v.picklist(["active", "deleted", "purged"]),
  controller_ids: described(v.array(int), "The voters, as last reported to the registry."),
  regions: described(
    v.array(v.string()),
    "The region of each of `controller_ids`, or an empty list if none has one. Only the controller itself knows the region of an added voter, so that is `unknown` unless you describe one cluster, and the voter responds.",
  ),
  jurisdiction: v.nullable(v.string()),
  properties: v.record(v.string(), v.string()),
  kept_properties: v.optional(
    described(
      v.record(v.string(), v.string()),
      "The values that the cluster keeps from an earlier deployment or from a restore, because neither `properties` nor the deployment names another. Only the controllers know them, so the field is absent unless you describe or update one cluster, and a voter responds.",
    ),
  ),
  created_timestamp_ms: int,
  expiry_timestamp_ms: described(v.nullable(int), "When an active cluster is deleted."),
  purge_timestamp_ms: described(v.nullable(int), "When a deleted cluster loses its storage."),
  storage_error: v.optional(
    described(
      v.string(),
      "Present if an active cluster has lost the storage of all its controllers. The list of clusters does not contact any controllers, so it never has this field.",
    ),
  ),
  newest_backup: v.optional(
    described(
      v.nullable(v.string()),
      "The path of the newest scheduled backup in the R2 bucket, or null if there is none. Present only when you describe one cluster, and the deployment has a bucket.",
    ),
  ),
  backup_error: v.optional(
    described(v.string(), "Replaces `newest_backup` if the bucket could not be listed."),
  ),
});

export const REGISTRY_SCHEMAS = {
  RegisteredCluster,
  RegisteredClusterList: v.strictObject({
    kind: v.literal("RegisteredClusterList"),
    metadata: v.strictObject({ self: v.string(), next: v.nullable(v.string()) }),
    data: v.array(RegisteredCluster),
  }),
};
