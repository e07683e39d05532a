/**
 * DescribeUserScramCredentials (KIP-554): returns the SCRAM mechanisms of users, in the form of a
 * broker's response.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { clipMessage } from "../model/decision.ts";
import type { MetadataView, ScramCredentialState } from "../model/metadata-view.ts";

type Response = ResponseInit<"describeUserScramCredentials">;
type Result = NonNullable<Response["results"]>[number];

/**
 * Returns all users when the request names none. Error codes for one user: RESOURCE_NOT_FOUND,
 * DUPLICATE_RESOURCE.
 */
export function* describeUserScramCredentials(
  { users }: RequestOf<"describeUserScramCredentials">,
  view: MetadataView,
): Steps<Response> {
  const requested = new HashedMap<{ repeated: boolean }>();
  const credentials = new SeededMap<string, ScramCredentialState[]>();
  if (users === null || users.length === 0) {
    for (const credential of view.scramCredentials()) {
      const { name } = credential;
      requested.set(name, { repeated: false });
      credentials.set(name, [...(credentials.get(name) ?? []), credential]);
      yield;
    }
  } else {
    for (const { name } of users) {
      requested.set(name, { repeated: requested.has(name) });
      credentials.set(name, credentialsOf(view, name));
      yield;
    }
  }
  const results = yield* mapSteps(requested.entries(), ([user, { repeated }]) =>
    resultOf(user, repeated, credentials.get(user) ?? []),
  );
  return { results };
}

function credentialsOf(view: MetadataView, user: string): ScramCredentialState[] {
  return [1, 2].flatMap((mechanism) => view.scramCredential(user, mechanism) ?? []);
}

function resultOf(
  user: string,
  repeated: boolean,
  credentials: readonly ScramCredentialState[],
): Result {
  if (repeated) {
    const message = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`;
    return {
      user,
      errorCode: ErrorCode.DUPLICATE_RESOURCE,
      errorMessage: clipMessage(message),
    };
  }
  if (credentials.length === 0) {
    const message = `Attempt to describe a user credential that does not exist: ${user}`;
    return {
      user,
      errorCode: ErrorCode.RESOURCE_NOT_FOUND,
      errorMessage: clipMessage(message),
    };
  }
  return {
    user,
    credentialInfos: credentials.map(({ mechanism, iterations }) => ({ mechanism, iterations })),
  };
}
