/**
 * The records about brokers. Unless marked as extensions, they are as Apache Kafka defines them.
 */

import {
  array,
  bool,
  type Decoded,
  int8,
  int16,
  int32,
  int64,
  schema,
  string,
  uint16,
  uuid,
} from "../schema/schema.ts";

/** Sets or ends the maintenance of a broker. An extension record (see `extension-record.ts`). */
export const brokerMaintenanceRecord = schema("BrokerMaintenanceRecord", "0", "0+", {
  brokerId: int32("0+"),
  /** "draining", "drained", "recovering", "returning" or "ended". */
  state: string("0+"),
  holder: string("0+"),
});

export type BrokerMaintenanceRecord = Decoded<typeof brokerMaintenanceRecord>;

/** BrokerRegistrationChangeRecord (record type 17). */
export const brokerRegistrationChangeRecord = schema(
  "BrokerRegistrationChangeRecord",
  "0-3",
  "0+",
  {
    brokerId: int32("0+"),
    brokerEpoch: int64("0+"),
    fenced: int8("0+", { tag: 0 }),
    inControlledShutdown: int8("1+", { tag: 1 }),
    logDirs: array("2+", "uuid", { tag: 2 }),
    cordonedLogDirs: array("3+", "uuid", { nullable: "3+", tag: 3, default: null }),
  },
);

export type BrokerRegistrationChangeRecord = Decoded<typeof brokerRegistrationChangeRecord>;

/** FenceBrokerRecord (record type 7). */
export const fenceBrokerRecord = schema("FenceBrokerRecord", "0", "0+", {
  id: int32("0+"),
  epoch: int64("0+"),
});

/** ProducerIdsRecord (record type 15). */
export const producerIdsRecord = schema("ProducerIdsRecord", "0", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
  nextProducerId: int64("0+"),
});

/** RegisterBrokerRecord (record type 0). */
export const registerBrokerRecord = schema("RegisterBrokerRecord", "0-4", "0+", {
  brokerId: int32("0+"),
  isMigratingZkBroker: bool("2+"),
  incarnationId: uuid("0+"),
  brokerEpoch: int64("0+"),
  endPoints: array("0+", {
    name: string("0+"),
    host: string("0+"),
    port: uint16("0+"),
    securityProtocol: int16("0+"),
  }),
  features: array("0+", {
    name: string("0+"),
    minSupportedVersion: int16("0+"),
    maxSupportedVersion: int16("0+"),
  }),
  rack: string("0+", { nullable: "0+" }),
  fenced: bool("0+", { default: true }),
  inControlledShutdown: bool("1+"),
  logDirs: array("3+", "uuid", { tag: 0 }),
  cordonedLogDirs: array("4+", "uuid", { nullable: "4+", tag: 1, default: null }),
});

export type RegisterBrokerRecord = Decoded<typeof registerBrokerRecord>;

/** RegisterControllerRecord (record type 27). */
export const registerControllerRecord = schema("RegisterControllerRecord", "0", "0+", {
  controllerId: int32("0+"),
  incarnationId: uuid("0+"),
  zkMigrationReady: bool("0+"),
  endPoints: array("0+", {
    name: string("0+"),
    host: string("0+"),
    port: uint16("0+"),
    securityProtocol: int16("0+"),
  }),
  features: array("0+", {
    name: string("0+"),
    minSupportedVersion: int16("0+"),
    maxSupportedVersion: int16("0+"),
  }),
});

export type RegisterControllerRecord = Decoded<typeof registerControllerRecord>;

/** UnfenceBrokerRecord (record type 8). */
export const unfenceBrokerRecord = schema("UnfenceBrokerRecord", "0", "0+", {
  id: int32("0+"),
  epoch: int64("0+"),
});

/** UnregisterBrokerRecord (record type 1). */
export const unregisterBrokerRecord = schema("UnregisterBrokerRecord", "0", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+"),
});

/** UnregisterControllerRecord (record type 29). */
export const unregisterControllerRecord = schema("UnregisterControllerRecord", "0", "0+", {
  controllerId: int32("0+"),
});
