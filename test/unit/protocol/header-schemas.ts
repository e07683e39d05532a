/**
 * RequestHeader and ResponseHeader, as Apache Kafka defines them. The hand-written codec must
 * agree with them.
 */

import { int16, int32, schema, string } from "../../../src/protocol/schema/schema.ts";

export const requestHeader = schema("RequestHeader", "1-2", "2+", {
  requestApiKey: int16("0+"),
  requestApiVersion: int16("0+"),
  correlationId: int32("0+"),
  clientId: string("1+", { nullable: "1+", neverFlexible: true }),
});

export const responseHeader = schema("ResponseHeader", "0-1", "1+", {
  correlationId: int32("0+"),
});
