/** Stores one page of the assignments that an operator has listed; without targets it deletes the page. An extension record. */

import { array, int32, schema, uuid } from "../../schema/schema.ts";

export const operationTargetsRecord = schema("OperationTargetsRecord", "0", "0+", {
  page: int32("0+"),
  targets: array("0+", {
    topicId: uuid("0+"),
    partitionIndex: int32("0+"),
    replicas: array("0+", "int32"),
  }),
});
