/** The records about configs, quotas and features, as Apache Kafka defines them. */

import { array, bool, float64, int8, int16, schema, string } from "../schema/schema.ts";

/** ClientQuotaRecord (record type 14). */
export const clientQuotaRecord = schema("ClientQuotaRecord", "0", "0+", {
  entity: array("0+", {
    entityType: string("0+"),
    entityName: string("0+", { nullable: "0+" }),
  }),
  key: string("0+"),
  value: float64("0+"),
  remove: bool("0+"),
});

/** ConfigRecord (record type 4). */
export const configRecord = schema("ConfigRecord", "0", "0+", {
  resourceType: int8("0+"),
  resourceName: string("0+"),
  name: string("0+"),
  value: string("0+", { nullable: "0+" }),
});

/** FeatureLevelRecord (record type 12). */
export const featureLevelRecord = schema("FeatureLevelRecord", "0", "0+", {
  name: string("0+"),
  featureLevel: int16("0+"),
});
