/** The extension record with a cluster's kept properties. It replaces the previous one. */

import { array, int64, schema, string } from "../schema/schema.ts";

/** `KeptProperties` explains its fields. */
export const keptPropertiesRecord = schema("KeptPropertiesRecord", "0", "0+", {
  properties: array("0+", { name: string("0+"), value: string("0+", { nullable: "0+" }) }),
  removalTimestamp: int64("0+"),
});
