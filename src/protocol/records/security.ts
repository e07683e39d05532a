/**
 * The records about ACLs and credentials. Unless marked as extensions, they are as Apache Kafka
 * defines them.
 */

import { array, bytes, int8, int32, int64, schema, string, uuid } from "../schema/schema.ts";

/** AccessControlEntryRecord (record type 18). */
export const accessControlEntryRecord = schema("AccessControlEntryRecord", "0", "0+", {
  id: uuid("0+"),
  resourceType: int8("0+"),
  resourceName: string("0+"),
  patternType: int8("0+"),
  principal: string("0+"),
  host: string("0+"),
  operation: int8("0+"),
  permissionType: int8("0+"),
});

/**
 * Creates or replaces an access token of the HTTP API. An extension record (see
 * `extension-record.ts`).
 */
export const accessTokenRecord = schema("AccessTokenRecord", "0", "0+", {
  tokenId: string("0+"),
  /** The principal of the token, for example "User:alice". */
  principal: string("0+"),
  /** SHA-256 of the secret. The secret itself is not stored. */
  secretHash: bytes("0+"),
  description: string("0+"),
  createdTimestamp: int64("0+"),
  /** -1 for never. */
  expirationTimestamp: int64("0+", { default: -1n }),
  /** SHA-256 of the previous secret, while it is still valid after a rotation. */
  previousSecretHash: bytes("0+", { nullable: "0+", tag: 0, default: null }),
  previousExpirationTimestamp: int64("0+", { tag: 1, default: -1n }),
});

/** DelegationTokenRecord (record type 10). */
export const delegationTokenRecord = schema("DelegationTokenRecord", "0", "0+", {
  owner: string("0+"),
  requester: string("0+"),
  renewers: array("0+", "string"),
  issueTimestamp: int64("0+"),
  maxTimestamp: int64("0+"),
  expirationTimestamp: int64("0+"),
  tokenId: string("0+"),
});

/** RemoveAccessControlEntryRecord (record type 19). */
export const removeAccessControlEntryRecord = schema("RemoveAccessControlEntryRecord", "0", "0+", {
  id: uuid("0+"),
});

/** Removes an access token. An extension record (see `extension-record.ts`). */
export const removeAccessTokenRecord = schema("RemoveAccessTokenRecord", "0", "0+", {
  tokenId: string("0+"),
});

/** RemoveDelegationTokenRecord (record type 26). */
export const removeDelegationTokenRecord = schema("RemoveDelegationTokenRecord", "0", "0+", {
  tokenId: string("0+"),
});

/** RemoveUserScramCredentialRecord (record type 22). */
export const removeUserScramCredentialRecord = schema(
  "RemoveUserScramCredentialRecord",
  "0",
  "0+",
  {
    name: string("0+"),
    mechanism: int8("0+"),
  },
);

/** UserScramCredentialRecord (record type 11). */
export const userScramCredentialRecord = schema("UserScramCredentialRecord", "0", "0+", {
  name: string("0+"),
  mechanism: int8("0+"),
  salt: bytes("0+"),
  storedKey: bytes("0+"),
  serverKey: bytes("0+"),
  iterations: int32("0+"),
});
