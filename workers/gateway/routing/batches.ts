/** The results of a batch, which is a change whose entries succeed or fail on their own. */

import { ErrorCode, type ErrorName, errorName } from "../../../src/base/error-code.ts";
import { errorFacts, kafkaError, RefusedBatch } from "../http/kafka-error.ts";

/** Identifies an entry to the client. */
type Place =
  { readonly index: number } | { readonly topic_name: string; readonly partition_id?: number };

/** What the controller has answered for one entry. */
interface EntryResult<P extends Place> {
  readonly place: P;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * For the API reference. It follows a sentence such as "Each topic succeeds or fails on its own."
 */
export const IF_ALL_FAIL =
  "If all fail, the request fails with the first error, and its body lists them in failures.";

/** An error response does not count towards the gateway's memory limits, so it must stay small. */
const MAX_FAILURE_CHARACTERS = 256 * 1024;

/** The failed entries of a batch. Throws if that is all of them. */
export function failuresJson<P extends Place>(results: readonly EntryResult<P>[]) {
  requireAnyAccepted(results);
  return results
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map((result) => ({ ...result.place, ...errorJson(result) }));
}

/** Every entry of a batch, with its error or with nulls. Throws if all of them have failed. */
export function resultsJson<P extends Place>(results: readonly EntryResult<P>[]) {
  requireAnyAccepted(results);
  const success = { error: null, error_code: null, message: null };
  return results.map((result) => ({
    ...result.place,
    ...(result.errorCode === ErrorCode.NONE ? success : errorJson(result)),
  }));
}

function errorJson({ errorCode, errorMessage }: EntryResult<Place>) {
  const error: ErrorName = errorName(errorCode);
  const facts = errorFacts(error, errorMessage);
  return { error, error_code: facts.errorCode, message: facts.message };
}

/**
 * Throws the first entry's error unless an entry was accepted, because `curl --fail` and generated
 * clients look only at the status. A partition that needs no election is already as requested.
 */
function requireAnyAccepted(results: readonly EntryResult<Place>[]): void {
  const [first] = results;
  const isAccepted = ({ errorCode }: EntryResult<Place>): boolean =>
    errorCode === ErrorCode.NONE || errorCode === ErrorCode.ELECTION_NOT_NEEDED;
  if (first === undefined || results.some(isAccepted)) return;
  const error = kafkaError(errorName(first.errorCode), first.errorMessage);
  // The route replaces the message of a plain denial with the name of the missing permission.
  if (error.status === 403 && results.every(({ errorCode }) => errorCode === first.errorCode))
    throw error;
  const failures = firstFailures(results);
  const cut =
    failures.length < results.length ? `, and the first ${failures.length} are listed` : "";
  const total = results.length > 1 ? `All ${results.length} entries were refused${cut}. ` : "";
  throw new RefusedBatch(error, `${total}${placeText(first.place)}: ${error.message}`, failures);
}

function firstFailures(results: readonly EntryResult<Place>[]): object[] {
  const failures: object[] = [];
  let characters = 0;
  for (const result of results) {
    const failure = { ...result.place, ...errorJson(result) };
    characters += JSON.stringify(failure).length;
    if (characters > MAX_FAILURE_CHARACTERS) break;
    failures.push(failure);
  }
  return failures;
}

function placeText(place: Place): string {
  if ("index" in place) return `Entry ${place.index}`;
  const { topic_name: topic, partition_id: index } = place;
  return index === undefined ? `Topic ${topic}` : `Partition ${topic}/${index}`;
}
