/**
 * The messages about brokers, as Apache Kafka defines them: https://kafka.apache.org/protocol
 */

import {
  array,
  bool,
  int16,
  int32,
  int64,
  schema,
  string,
  uint16,
  uuid,
} from "../schema/schema.ts";

/** AllocateProducerIds (API key 67). */
export const allocateProducerIdsRequest = schema("AllocateProducerIdsRequest", "0", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
});

export const allocateProducerIdsResponse = schema("AllocateProducerIdsResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  producerIdStart: int64("0+"),
  producerIdLen: int32("0+"),
});

/** BrokerHeartbeat (API key 63). */
export const brokerHeartbeatRequest = schema("BrokerHeartbeatRequest", "0-2", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
  currentMetadataOffset: int64("0+"),
  wantFence: bool("0+"),
  wantShutDown: bool("0+"),
  offlineLogDirs: array("1+", "uuid", { tag: 0 }),
  cordonedLogDirs: array("2+", "uuid", { nullable: "2+", tag: 1, default: null }),
});

export const brokerHeartbeatResponse = schema("BrokerHeartbeatResponse", "0-2", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  isCaughtUp: bool("0+"),
  isFenced: bool("0+", { default: true }),
  shouldShutDown: bool("0+"),
});

/** BrokerRegistration (API key 62). */
export const brokerRegistrationRequest = schema("BrokerRegistrationRequest", "0-4", "0+", {
  brokerId: int32("0+"),
  clusterId: string("0+"),
  incarnationId: uuid("0+"),
  listeners: array("0+", {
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
  isMigratingZkBroker: bool("1+"),
  logDirs: array("2+", "uuid", { ignorable: true }),
  previousBrokerEpoch: int64("3+", { default: -1n, ignorable: true }),
});

export const brokerRegistrationResponse = schema("BrokerRegistrationResponse", "0-4", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
});

/** ControllerRegistration (API key 70). */
export const controllerRegistrationRequest = schema("ControllerRegistrationRequest", "0", "0+", {
  controllerId: int32("0+"),
  incarnationId: uuid("0+"),
  zkMigrationReady: bool("0+"),
  listeners: array("0+", {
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

export const controllerRegistrationResponse = schema("ControllerRegistrationResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
});

/** UnregisterBroker (API key 64). */
export const unregisterBrokerRequest = schema("UnregisterBrokerRequest", "0", "0+", {
  brokerId: int32("0+"),
});

export const unregisterBrokerResponse = schema("UnregisterBrokerResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
});

/** UnregisterController (API key 94). */
export const unregisterControllerRequest = schema("UnregisterControllerRequest", "0", "0+", {
  controllerId: int32("0+"),
});

export const unregisterControllerResponse = schema("UnregisterControllerResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
});
