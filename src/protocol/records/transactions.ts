/**
 * Transaction markers, the no-op and the ZooKeeper migration state, as Apache Kafka defines them.
 */

import { int8, schema, string } from "../schema/schema.ts";

/** AbortTransactionRecord (record type 25). */
export const abortTransactionRecord = schema("AbortTransactionRecord", "0", "0+", {
  reason: string("0+", { nullable: "0+", tag: 0, default: null }),
});

/** BeginTransactionRecord (record type 23). */
export const beginTransactionRecord = schema("BeginTransactionRecord", "0", "0+", {
  name: string("0+", { nullable: "0+", tag: 0, default: null }),
});

/** EndTransactionRecord (record type 24). */
export const endTransactionRecord = schema("EndTransactionRecord", "0", "0+", {});

/** NoOpRecord (record type 20). */
export const noOpRecord = schema("NoOpRecord", "0", "0+", {});

/** ZkMigrationStateRecord (record type 21). */
export const zkMigrationStateRecord = schema("ZkMigrationStateRecord", "0", "0+", {
  zkMigrationState: int8("0+"),
});
