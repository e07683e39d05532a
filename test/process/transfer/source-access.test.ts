/** What a plan concludes about the authorizer and the administrator of its source. */

import { expect, test } from "vitest";
import { administratorChanges, authorizerOf } from "../../../host/restore/source-access.ts";
import type { MetadataCopy } from "../../../host/restore/sources/metadata-copy.ts";
import { firstTokenRecord } from "../../../src/controller/active/activation.ts";
import { encodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatches } from "../../../src/protocol/record-batch.ts";
import { accessTokenRecord } from "../../../src/state/credentials/access-token.ts";
import { clusterState, uuid } from "../../unit/state/cluster-state.ts";
import { kafkaDirectory, planOf } from "./kafka-files.ts";

function aclRecord(index: number, principal = "User:bob"): NewRecord {
  const resource = { resourceType: 2, resourceName: `t${index}`, patternType: 3 };
  const data = { id: uuid(index), ...resource, principal, host: "*", operation: 3 };
  return { type: "accessControlEntry", version: 0, data: { ...data, permissionType: 3 } };
}

function viewOf(...records: NewRecord[]) {
  const state = clusterState([]);
  state.apply(...records);
  return state.view();
}

function copyAt(endOffset: number, facts: Partial<MetadataCopy> = {}, acl = aclRecord(1)) {
  const end = { endOffset, epoch: 1 };
  const records = [{ key: null, value: encodeRecord(acl) }];
  const batch = encodeBatch({
    baseOffset: 0,
    leaderEpoch: 1,
    timestampMs: 1,
    control: false,
    records,
  });
  const snapshot = { id: end, batches: () => readBatches(batch) };
  const identity = { kind: "backup", path: "", clusterId: "", node: null } as const;
  return { ...identity, end, highestEpoch: 1, snapshot, batches: () => [], ...facts };
}

test.each([
  ["likely", "no copy records it", copyAt(20)],
  ["yes", "an older backup had one", copyAt(10, { hasAuthorizer: true })],
  ["no", "a current backup had none", copyAt(20, { hasAuthorizer: false })],
  ["no", "a running controller has none", copyAt(10, { hasAuthorizer: false, isRunning: true })],
  ["unknown", "an older backup had the ACLs without one", copyAt(10, { hasAuthorizer: false })],
  ["likely", "an ACL is newer than the backup", copyAt(10, { hasAuthorizer: false }, aclRecord(2))],
])("the authorizer of a broker's log with ACLs is %j if %s", (expected, _, other) => {
  const selected = copyAt(20);
  expect(authorizerOf(viewOf(aclRecord(1)), selected, [selected, other])).toBe(expected);
});

test("a copy without an authorizer does not outweigh one that has it", () => {
  const selected = copyAt(20, { hasAuthorizer: false, isRunning: true });
  const copies = [selected, copyAt(20, { hasAuthorizer: true, isRunning: true })];
  expect(authorizerOf(viewOf(), selected, copies)).toBe("yes");
});

test("a longer log of an earlier epoch does not rule out an authorizer for the ACLs that it lacks", () => {
  const selected = copyAt(20, { end: { endOffset: 20, epoch: 2 } });
  const copies = [selected, copyAt(30, { hasAuthorizer: false })];
  expect(authorizerOf(viewOf(aclRecord(1), aclRecord(2)), selected, copies)).toBe("likely");
});

test("the plan of an import says what a Kafka user named admin gains", async () => {
  const entity = [{ entityType: "user", entityName: "admin" }];
  const data = { entity, key: "producer_byte_rate", value: 1, remove: false };
  const tail = [[aclRecord(1, "User:admin"), { type: "clientQuota", version: 0, data }] as const];
  const { lines } = await planOf([kafkaDirectory(1, { tail })], {});
  expect(lines.join("\n")).toMatch(
    /already has a Kafka user of that name, with ACLs, quotas\. .* gains every permission/,
  );
});

test("restricted tokens of User:admin are a risk only if the source had another administrator", () => {
  const first = (principal: string, nowMs: number) =>
    firstTokenRecord({ tokenId: `first-${nowMs}`, principal, secretHash: "00" }, nowMs);
  const namesake = accessTokenRecord({
    tokenId: "namesake",
    principal: "User:admin",
    secretHash: new Uint8Array(32),
    description: "",
    createdTimestampMs: 5,
    expirationTimestampMs: -1,
    previousSecretHash: null,
    previousExpirationTimestampMs: -1,
  });
  const changes = (...records: NewRecord[]) => administratorChanges(viewOf(...records), true);
  expect(changes(first("User:ops", 1), namesake).risks).toEqual([
    { name: "unprotected", message: expect.stringContaining("every permission: namesake.") },
  ]);
  expect(changes(first("User:ops", 1))).toEqual({
    notes: [expect.any(String), expect.stringContaining("another administrator (User:ops)")],
    risks: [],
  });
  expect(changes(first("User:ops", 1), first("User:admin", 2)).risks).toEqual([]);
});
