/** AlterUserScramCredentials (KIP-554): adds, replaces and deletes SCRAM credentials of users. */

import { present } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import {
  MAX_ITERATIONS,
  MAX_SALT_BYTES,
  MIN_ITERATIONS,
} from "../../protocol/sasl/scram-proofs.ts";
import { recordVersion } from "../features/metadata-version.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { type Decision, errorFields } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { isMechanism, isSaltedPassword, scramKeys } from "./scram-keys.ts";

type Request = RequestOf<"alterUserScramCredentials">;
type Deletion = Request["deletions"][number];
type Upsertion = Request["upsertions"][number];

/** The work of deriving the keys: two HMACs and a hash. */
const STEPS_PER_CREDENTIAL = 8;

const DUPLICATE_USER = new Refusal(
  ErrorCode.DUPLICATE_RESOURCE,
  "A user credential cannot be altered twice in the same request",
);
const UNSUPPORTED = new Refusal(
  ErrorCode.UNSUPPORTED_VERSION,
  "The current metadata.version does not support SCRAM",
);

/** Why the caller must not change the credentials of a user, or null. */
type UserCheck = (user: string) => Refusal | null;

/**
 * Error codes for one user: DUPLICATE_RESOURCE, UNSUPPORTED_VERSION, UNACCEPTABLE_CREDENTIAL,
 * UNSUPPORTED_SASL_MECHANISM, RESOURCE_NOT_FOUND.
 */
export function* decideAlterUserScramCredentials(
  request: Request,
  view: MetadataView,
  denialOf: UserCheck = () => null,
): Steps<Decision<ResponseInit<"alterUserScramCredentials">>> {
  const { deletions, upsertions, refusals } = yield* checkRequest(request, view, denialOf);
  const records: NewRecord[] = [];
  const done: string[] = [];
  for (const { name, mechanism } of deletions.values()) {
    records.push({ type: "removeUserScramCredential", version: 0, data: { name, mechanism } });
    done.push(name);
  }
  for (const { saltedPassword, ...credential } of upsertions.values()) {
    yield* countSteps(STEPS_PER_CREDENTIAL);
    const keys = present(scramKeys(credential.mechanism, saltedPassword), "the upsertion is valid");
    const data: EveryField<"userScramCredential"> = { ...credential, ...keys };
    records.push({ type: "userScramCredential", version: 0, data });
    done.push(credential.name);
  }
  const results = [
    ...done.map((user) => ({ user, ...errorFields(null) })),
    ...refusals.entries().map(([user, refusal]) => ({ user, ...errorFields(refusal) })),
  ];
  return { records, atomic: true, response: { results } };
}

interface CheckedRequest {
  readonly deletions: HashedMap<Deletion>;
  readonly upsertions: HashedMap<Upsertion>;
  readonly refusals: HashedMap<Refusal>;
}

/** Splits the request into valid changes, one for each user, and refusals. */
function* checkRequest(
  request: Request,
  view: MetadataView,
  denialOf: UserCheck,
): Steps<CheckedRequest> {
  const supported = recordVersion("userScramCredential", view.metadataVersion()) !== null;
  const deletions = new HashedMap<Deletion>();
  const upsertions = new HashedMap<Upsertion>();
  const refusals = new HashedMap<Refusal>();
  function* check<T extends Deletion>(
    requested: readonly T[],
    accepted: HashedMap<T>,
    refusalOf: (change: T) => Refusal | null,
  ): Steps<void> {
    for (const [index, change] of requested.entries()) {
      if (index > 0) yield;
      if (refusals.has(change.name)) continue;
      const isRepeated = deletions.delete(change.name) || upsertions.delete(change.name);
      const refusal = isRepeated ? DUPLICATE_USER : (denialOf(change.name) ?? refusalOf(change));
      if (refusal === null) accepted.set(change.name, change);
      else refusals.set(change.name, refusal);
    }
  }
  yield* check(request.deletions, deletions, (change) =>
    supported ? deletionRefusal(view, change) : UNSUPPORTED,
  );
  yield* check(request.upsertions, upsertions, (change) =>
    supported ? upsertionRefusal(change) : UNSUPPORTED,
  );
  return { deletions, upsertions, refusals };
}

function deletionRefusal(view: MetadataView, deletion: Deletion): Refusal | null {
  const refusal = nameRefusal(deletion);
  if (refusal !== null) return refusal;
  if (view.scramCredential(deletion.name, deletion.mechanism) !== null) return null;
  return new Refusal(
    ErrorCode.RESOURCE_NOT_FOUND,
    "Attempt to delete a user credential that does not exist",
  );
}

function upsertionRefusal(upsertion: Upsertion): Refusal | null {
  const refusal = nameRefusal(upsertion);
  if (refusal !== null) return refusal;
  const errorCode = ErrorCode.UNACCEPTABLE_CREDENTIAL;
  if (upsertion.iterations < MIN_ITERATIONS) {
    return new Refusal(errorCode, "Too few iterations");
  }
  if (upsertion.iterations > MAX_ITERATIONS) {
    return new Refusal(errorCode, "Too many iterations");
  }
  if (upsertion.salt.length > MAX_SALT_BYTES) {
    return new Refusal(errorCode, `The salt can have at most ${MAX_SALT_BYTES} bytes`);
  }
  if (!isSaltedPassword(upsertion.mechanism, upsertion.saltedPassword)) {
    return new Refusal(errorCode, "Invalid salted password length");
  }
  return null;
}

function nameRefusal({ name, mechanism }: Deletion): Refusal | null {
  if (name === "") {
    return new Refusal(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
  }
  if (isMechanism(mechanism)) return null;
  return new Refusal(ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
}
