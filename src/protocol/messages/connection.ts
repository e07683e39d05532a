/**
 * The messages about connections, as Apache Kafka defines them:
 * https://kafka.apache.org/protocol
 */

import { array, bool, bytes, int8, int16, int32, int64, schema, string } from "../schema/schema.ts";

/** ApiVersions (API key 18). */
export const apiVersionsRequest = schema("ApiVersionsRequest", "0-5", "3+", {
  clientSoftwareName: string("3+", { ignorable: true }),
  clientSoftwareVersion: string("3+", { ignorable: true }),
  clusterId: string("5+", { nullable: "5+", default: null, ignorable: true }),
  nodeId: int32("5+", { default: -1, ignorable: true }),
});

export const apiVersionsResponse = schema("ApiVersionsResponse", "0-5", "3+", {
  errorCode: int16("0+"),
  apiKeys: array("0+", {
    apiKey: int16("0+"),
    minVersion: int16("0+"),
    maxVersion: int16("0+"),
  }),
  throttleTimeMs: int32("1+", { ignorable: true }),
  supportedFeatures: array(
    "3+",
    {
      name: string("3+"),
      minVersion: int16("3+"),
      maxVersion: int16("3+"),
    },
    { tag: 0, ignorable: true },
  ),
  finalizedFeaturesEpoch: int64("3+", { tag: 1, default: -1n, ignorable: true }),
  finalizedFeatures: array(
    "3+",
    {
      name: string("3+"),
      maxVersionLevel: int16("3+"),
      minVersionLevel: int16("3+"),
    },
    { tag: 2, ignorable: true },
  ),
  zkMigrationReady: bool("3+", { tag: 3, ignorable: true }),
});

/** DefaultPrincipalData, as Apache Kafka defines it. */
export const defaultPrincipalData = schema("DefaultPrincipalData", "0", "0+", {
  type: string("0+"),
  name: string("0+"),
  tokenAuthenticated: bool("0+"),
});

/** DescribeCluster (API key 60). */
export const describeClusterRequest = schema("DescribeClusterRequest", "0-2", "0+", {
  includeClusterAuthorizedOperations: bool("0+"),
  endpointType: int8("1+", { default: 1 }),
  includeFencedBrokers: bool("2+"),
});

export const describeClusterResponse = schema("DescribeClusterResponse", "0-2", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+", default: null }),
  endpointType: int8("1+", { default: 1 }),
  clusterId: string("0+"),
  controllerId: int32("0+", { default: -1 }),
  brokers: array("0+", {
    brokerId: int32("0+"),
    host: string("0+"),
    port: int32("0+"),
    rack: string("0+", { nullable: "0+", default: null }),
    isFenced: bool("2+"),
  }),
  clusterAuthorizedOperations: int32("0+", { default: -2147483648 }),
});

/** Envelope (API key 58). */
export const envelopeRequest = schema("EnvelopeRequest", "0", "0+", {
  requestData: bytes("0+"),
  requestPrincipal: bytes("0+", { nullable: "0+" }),
  clientHostAddress: bytes("0+"),
});

export const envelopeResponse = schema("EnvelopeResponse", "0", "0+", {
  responseData: bytes("0+", { nullable: "0+", default: null }),
  errorCode: int16("0+"),
});

/** SaslAuthenticate (API key 36). */
export const saslAuthenticateRequest = schema("SaslAuthenticateRequest", "0-2", "2+", {
  authBytes: bytes("0+"),
});

export const saslAuthenticateResponse = schema("SaslAuthenticateResponse", "0-2", "2+", {
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
  authBytes: bytes("0+"),
  sessionLifetimeMs: int64("1+", { ignorable: true }),
});

/** SaslHandshake (API key 17). */
export const saslHandshakeRequest = schema("SaslHandshakeRequest", "0-1", "none", {
  mechanism: string("0+"),
});

export const saslHandshakeResponse = schema("SaslHandshakeResponse", "0-1", "none", {
  errorCode: int16("0+"),
  mechanisms: array("0+", "string"),
});
