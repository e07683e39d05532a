/** AlterUserScramCredentials and DescribeUserScramCredentials. */

import { createHash, createHmac } from "node:crypto";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Refusal } from "../../../../src/base/refusal.ts";
import { scramKeys } from "../../../../src/state/credentials/scram-keys.ts";
import { clusterState } from "../cluster-state.ts";
import { decideAlterUserScramCredentials, describeUserScramCredentials } from "../decisions.ts";
import { record, type StateUnderTest } from "../records.ts";

const SALT = Uint8Array.of(1, 2, 3);
const SALTED_PASSWORD = new Uint8Array(32).fill(4);

interface Asked {
  readonly name: string;
  readonly mechanism?: number;
  readonly iterations?: number;
  readonly saltedPassword?: Uint8Array;
}

function upsertion(requested: Asked) {
  return {
    mechanism: 1,
    iterations: 4096,
    salt: SALT,
    saltedPassword: requested.mechanism === 2 ? new Uint8Array(64) : SALTED_PASSWORD,
    ...requested,
  };
}

function decide(
  requested: { readonly deletions?: readonly Asked[]; readonly upsertions?: readonly Asked[] },
  state: StateUnderTest = clusterState([]),
) {
  const deletions = (requested.deletions ?? []).map((each) => ({ mechanism: 1, ...each }));
  const upsertions = (requested.upsertions ?? []).map(upsertion);
  return decideAlterUserScramCredentials({ deletions, upsertions }, state.view());
}

function withUsers(...users: readonly Asked[]): StateUnderTest {
  const state = clusterState([]);
  state.apply(...decide({ upsertions: users }, state).records);
  return state;
}

/** The error code and the message of the only user, which is refused. */
function refusal(requested: Parameters<typeof decide>[0], state?: StateUnderTest) {
  const { records, response } = decide(requested, state);
  expect(records).toEqual([]);
  expect(response.results).toHaveLength(1);
  const [{ errorCode, errorMessage } = {}] = response.results ?? [];
  return [errorCode, errorMessage];
}

describe("SCRAM keys", () => {
  it.each([
    [1, "sha256"],
    [2, "sha512"],
  ])("SCRAM keys of mechanism %i are derived with %s", (mechanism, hash) => {
    const hmacOf = (text: string) => createHmac(hash, SALTED_PASSWORD).update(text).digest();
    expect(scramKeys(mechanism, SALTED_PASSWORD)).toEqual({
      storedKey: new Uint8Array(createHash(hash).update(hmacOf("Client Key")).digest()),
      serverKey: new Uint8Array(hmacOf("Server Key")),
    });
  });
});

describe("AlterUserScramCredentials", () => {
  it("AlterUserScramCredentials writes the SCRAM keys, without the salted password", () => {
    const { records, response, atomic } = decide({ upsertions: [{ name: "alice" }] });
    const keys = scramKeys(1, SALTED_PASSWORD);
    if (keys === null) throw new Error("no keys");
    const data = { name: "alice", mechanism: 1, iterations: 4096, salt: SALT, ...keys };
    expect(records).toEqual([record("userScramCredential", data)]);
    expect(atomic).toBe(true);
    expect(response).toEqual({ results: [{ user: "alice", errorCode: 0, errorMessage: null }] });
  });

  it("AlterUserScramCredentials deletes a SCRAM credential", () => {
    const { records, response } = decide(
      { deletions: [{ name: "alice", mechanism: 2 }] },
      withUsers({ name: "alice", mechanism: 2 }),
    );
    expect(records).toEqual([record("removeUserScramCredential", { name: "alice", mechanism: 2 })]);
    expect(response.results).toEqual([{ user: "alice", errorCode: 0, errorMessage: null }]);
  });

  it("AlterUserScramCredentials does not delete the SCRAM credential of another mechanism", () => {
    const requested = { deletions: [{ name: "alice", mechanism: 1 }] };
    expect(refusal(requested, withUsers({ name: "alice", mechanism: 2 }))).toEqual([
      ErrorCode.RESOURCE_NOT_FOUND,
      "Attempt to delete a user credential that does not exist",
    ]);
  });
});

describe("AlterUserScramCredentials refusals", () => {
  it.each<[Asked, number, string]>([
    [{ name: "" }, ErrorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty"],
    [{ name: "a", mechanism: 3 }, ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism"],
    [{ name: "a", iterations: 4095 }, ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too few iterations"],
    [{ name: "a", iterations: 16_385 }, ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too many iterations"],
  ])("AlterUserScramCredentials refuses %j", (requested, errorCode, message) => {
    expect(refusal({ upsertions: [requested] })).toEqual([errorCode, message]);
  });

  it.each([
    [1, 0],
    [1, 31],
    [1, 64],
    [2, 32],
    [2, 65],
  ])(
    "mechanism %i refuses a salted password of %i bytes, but not the other users",
    (mechanism, length) => {
      const { records, response } = decide({
        upsertions: [
          { name: "a", mechanism, saltedPassword: new Uint8Array(length) },
          { name: "b", mechanism },
        ],
      });
      expect(records.map(({ data }) => data)).toMatchObject([{ name: "b" }]);
      expect(response.results).toEqual([
        { user: "b", errorCode: ErrorCode.NONE, errorMessage: null },
        {
          user: "a",
          errorCode: ErrorCode.UNACCEPTABLE_CREDENTIAL,
          errorMessage: "Invalid salted password length",
        },
      ]);
    },
  );

  it.each<[string, Parameters<typeof decide>[0]]>([
    ["set twice", { upsertions: [{ name: "alice" }, { name: "alice", mechanism: 2 }] }],
    ["removed twice", { deletions: [{ name: "alice" }, { name: "alice" }] }],
    ["set and removed", { deletions: [{ name: "alice" }], upsertions: [{ name: "alice" }] }],
    ["set three times", { upsertions: [{ name: "alice" }, { name: "alice" }, { name: "alice" }] }],
  ])("AlterUserScramCredentials refuses a user that is %s in one request", (_, requested) => {
    expect(refusal(requested, withUsers({ name: "alice" }))).toEqual([
      ErrorCode.DUPLICATE_RESOURCE,
      "A user credential cannot be altered twice in the same request",
    ]);
  });

  it("AlterUserScramCredentials is refused below metadata.version 11", () => {
    const message = "The current metadata.version does not support SCRAM";
    const requested = { upsertions: [{ name: "alice" }] };
    expect(refusal(requested, clusterState([], { metadataVersion: 10 }))).toEqual([
      ErrorCode.UNSUPPORTED_VERSION,
      message,
    ]);
    expect(decide(requested, clusterState([], { metadataVersion: 11 })).records).toHaveLength(1);
  });
});

describe("DescribeUserScramCredentials", () => {
  const state = withUsers({ name: "alice" }, { name: "bob", mechanism: 2, iterations: 8192 });
  state.apply(...decide({ upsertions: [{ name: "alice", mechanism: 2 }] }, state).records);
  const ALICE = {
    user: "alice",
    credentialInfos: [
      { mechanism: 1, iterations: 4096 },
      { mechanism: 2, iterations: 4096 },
    ],
  };
  const BOB = { user: "bob", credentialInfos: [{ mechanism: 2, iterations: 8192 }] };

  it.each([null, []])(
    "DescribeUserScramCredentials returns all users for the request %j",
    (users) => {
      expect(describeUserScramCredentials({ users }, state.view())).toEqual({
        results: [BOB, ALICE],
      });
    },
  );

  it("DescribeUserScramCredentials returns requested users that occur once and have credentials", () => {
    const users = ["alice", "carol", "bob", "bob"].map((name) => ({ name }));
    expect(describeUserScramCredentials({ users }, state.view())).toEqual({
      results: [
        {
          user: "carol",
          errorCode: ErrorCode.RESOURCE_NOT_FOUND,
          errorMessage: "Attempt to describe a user credential that does not exist: carol",
        },
        {
          user: "bob",
          errorCode: ErrorCode.DUPLICATE_RESOURCE,
          errorMessage:
            "Cannot describe SCRAM credentials for the same user twice in a single request: bob",
        },
        ALICE,
      ],
    });
  });
});

it("AlterUserScramCredentials neither deletes nor replaces the credential of a denied user", () => {
  const view = withUsers({ name: "a" }, { name: "b" }).view();
  const upsertions = ["own", "b"].map((name) => upsertion({ name }));
  const request = { deletions: [{ name: "a", mechanism: 1 }], upsertions };
  const denial = new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  const denialOf = (user: string) => (user === "own" ? null : denial);
  const { records } = decideAlterUserScramCredentials(request, view, denialOf);
  expect(records).toMatchObject([{ data: { name: "own" } }]);
});
