/**
 * The messages about ACLs, credentials and quotas, as Apache Kafka defines them:
 * https://kafka.apache.org/protocol
 */

import { array, bytes, int8, int16, int32, int64, schema, string } from "../schema/schema.ts";

/** AlterUserScramCredentials (API key 51). */
export const alterUserScramCredentialsRequest = schema(
  "AlterUserScramCredentialsRequest",
  "0",
  "0+",
  {
    deletions: array("0+", {
      name: string("0+"),
      mechanism: int8("0+"),
    }),
    upsertions: array("0+", {
      name: string("0+"),
      mechanism: int8("0+"),
      iterations: int32("0+"),
      salt: bytes("0+"),
      saltedPassword: bytes("0+"),
    }),
  },
);

export const alterUserScramCredentialsResponse = schema(
  "AlterUserScramCredentialsResponse",
  "0",
  "0+",
  {
    throttleTimeMs: int32("0+"),
    results: array("0+", {
      user: string("0+"),
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
    }),
  },
);

/** CreateAcls (API key 30). */
export const createAclsRequest = schema("CreateAclsRequest", "1-3", "2+", {
  creations: array("0+", {
    resourceType: int8("0+"),
    resourceName: string("0+"),
    resourcePatternType: int8("1+", { default: 3 }),
    principal: string("0+"),
    host: string("0+"),
    operation: int8("0+"),
    permissionType: int8("0+"),
  }),
});

export const createAclsResponse = schema("CreateAclsResponse", "1-3", "2+", {
  throttleTimeMs: int32("0+"),
  results: array("0+", {
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
  }),
});

/** CreateDelegationToken (API key 38). */
export const createDelegationTokenRequest = schema("CreateDelegationTokenRequest", "1-3", "2+", {
  ownerPrincipalType: string("3+", { nullable: "3+" }),
  ownerPrincipalName: string("3+", { nullable: "3+" }),
  renewers: array("0+", {
    principalType: string("0+"),
    principalName: string("0+"),
  }),
  maxLifetimeMs: int64("0+"),
});

export const createDelegationTokenResponse = schema("CreateDelegationTokenResponse", "1-3", "2+", {
  errorCode: int16("0+"),
  principalType: string("0+"),
  principalName: string("0+"),
  tokenRequesterPrincipalType: string("3+"),
  tokenRequesterPrincipalName: string("3+"),
  issueTimestampMs: int64("0+"),
  expiryTimestampMs: int64("0+"),
  maxTimestampMs: int64("0+"),
  tokenId: string("0+"),
  hmac: bytes("0+"),
  throttleTimeMs: int32("0+"),
});

/** DeleteAcls (API key 31). */
export const deleteAclsRequest = schema("DeleteAclsRequest", "1-3", "2+", {
  filters: array("0+", {
    resourceTypeFilter: int8("0+"),
    resourceNameFilter: string("0+", { nullable: "0+" }),
    patternTypeFilter: int8("1+", { default: 3 }),
    principalFilter: string("0+", { nullable: "0+" }),
    hostFilter: string("0+", { nullable: "0+" }),
    operation: int8("0+"),
    permissionType: int8("0+"),
  }),
});

export const deleteAclsResponse = schema("DeleteAclsResponse", "1-3", "2+", {
  throttleTimeMs: int32("0+"),
  filterResults: array("0+", {
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    matchingAcls: array("0+", {
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
      resourceType: int8("0+"),
      resourceName: string("0+"),
      patternType: int8("1+", { default: 3 }),
      principal: string("0+"),
      host: string("0+"),
      operation: int8("0+"),
      permissionType: int8("0+"),
    }),
  }),
});

/** DescribeAcls (API key 29). */
export const describeAclsRequest = schema("DescribeAclsRequest", "1-3", "2+", {
  resourceTypeFilter: int8("0+"),
  resourceNameFilter: string("0+", { nullable: "0+" }),
  patternTypeFilter: int8("1+", { default: 3 }),
  principalFilter: string("0+", { nullable: "0+" }),
  hostFilter: string("0+", { nullable: "0+" }),
  operation: int8("0+"),
  permissionType: int8("0+"),
});

export const describeAclsResponse = schema("DescribeAclsResponse", "1-3", "2+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
  resources: array("0+", {
    resourceType: int8("0+"),
    resourceName: string("0+"),
    patternType: int8("1+", { default: 3 }),
    acls: array("0+", {
      principal: string("0+"),
      host: string("0+"),
      operation: int8("0+"),
      permissionType: int8("0+"),
    }),
  }),
});

/** DescribeDelegationToken (API key 41). */
export const describeDelegationTokenRequest = schema(
  "DescribeDelegationTokenRequest",
  "1-3",
  "2+",
  {
    owners: array(
      "0+",
      {
        principalType: string("0+"),
        principalName: string("0+"),
      },
      { nullable: "0+" },
    ),
  },
);

export const describeDelegationTokenResponse = schema(
  "DescribeDelegationTokenResponse",
  "1-3",
  "2+",
  {
    errorCode: int16("0+"),
    tokens: array("0+", {
      principalType: string("0+"),
      principalName: string("0+"),
      tokenRequesterPrincipalType: string("3+"),
      tokenRequesterPrincipalName: string("3+"),
      issueTimestamp: int64("0+"),
      expiryTimestamp: int64("0+"),
      maxTimestamp: int64("0+"),
      tokenId: string("0+"),
      hmac: bytes("0+"),
      renewers: array("0+", {
        principalType: string("0+"),
        principalName: string("0+"),
      }),
    }),
    throttleTimeMs: int32("0+"),
  },
);

/** DescribeUserScramCredentials (API key 50). */
export const describeUserScramCredentialsRequest = schema(
  "DescribeUserScramCredentialsRequest",
  "0",
  "0+",
  {
    users: array(
      "0+",
      {
        name: string("0+"),
      },
      { nullable: "0+" },
    ),
  },
);

export const describeUserScramCredentialsResponse = schema(
  "DescribeUserScramCredentialsResponse",
  "0",
  "0+",
  {
    throttleTimeMs: int32("0+"),
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    results: array("0+", {
      user: string("0+"),
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
      credentialInfos: array("0+", {
        mechanism: int8("0+"),
        iterations: int32("0+"),
      }),
    }),
  },
);

/** ExpireDelegationToken (API key 40). */
export const expireDelegationTokenRequest = schema("ExpireDelegationTokenRequest", "1-2", "2+", {
  hmac: bytes("0+"),
  expiryTimePeriodMs: int64("0+"),
});

export const expireDelegationTokenResponse = schema("ExpireDelegationTokenResponse", "1-2", "2+", {
  errorCode: int16("0+"),
  expiryTimestampMs: int64("0+"),
  throttleTimeMs: int32("0+"),
});

/** RenewDelegationToken (API key 39). */
export const renewDelegationTokenRequest = schema("RenewDelegationTokenRequest", "1-2", "2+", {
  hmac: bytes("0+"),
  renewPeriodMs: int64("0+"),
});

export const renewDelegationTokenResponse = schema("RenewDelegationTokenResponse", "1-2", "2+", {
  errorCode: int16("0+"),
  expiryTimestampMs: int64("0+"),
  throttleTimeMs: int32("0+"),
});
