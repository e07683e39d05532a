/**
 * Limits the number of entries in a request. Each may cost storage reads and a part of the response, and the time and memory
 * of one event must stay bounded.
 */

import type { ApiName } from "../../protocol/apis.ts";
import { isDivisibleApi } from "../../protocol/request-frame.ts";
import { MAX_RECORDS_PER_USER_OP } from "../../state/model/decision.ts";

interface Limit {
  /** For each array at the top level of the request. */
  readonly entries: number;
  /** For the entries of all these arrays, together with the elements of the arrays inside them. */
  readonly items: number;
}

/** Twice Kafka's own limit for the records of one request. */
const CHANGE: Limit = { entries: 20_000, items: 100_000 };
/** Lower, because each topic has about 40 configs in the response, each with its synonyms. */
const DESCRIPTION: Limit = { entries: 2000, items: 100_000 };

/** Requests of clients. The requests of brokers are not limited. */
const LIMITS: { readonly [N in ApiName]?: Limit } = {
  createTopics: CHANGE,
  deleteTopics: CHANGE,
  createPartitions: CHANGE,
  alterConfigs: CHANGE,
  incrementalAlterConfigs: CHANGE,
  describeConfigs: DESCRIPTION,
  createAcls: CHANGE,
  deleteAcls: CHANGE,
  alterClientQuotas: CHANGE,
  alterUserScramCredentials: CHANGE,
  describeUserScramCredentials: CHANGE,
  createDelegationToken: CHANGE,
  describeDelegationToken: CHANGE,
  electLeaders: CHANGE,
  alterPartitionReassignments: CHANGE,
  listPartitionReassignments: CHANGE,
  updateFeatures: CHANGE,
};

/** Enough for the log directories of a broker, twice. */
const MAX_ELEMENTS_WITHOUT_LISTS = 4096;

/** The number of elements at which decoding fails, for an API whose requests have no long lists; undefined for the others. */
export function maxElementsOf(api: ApiName): number | undefined {
  const hasLists = api in LIMITS || isDivisibleApi(api);
  return hasLists ? undefined : MAX_ELEMENTS_WITHOUT_LISTS;
}

/** Whether the request exceeds the limits of its API. */
export function isTooLarge(api: ApiName, request: object): boolean {
  const limit = LIMITS[api];
  if (limit === undefined) return false;
  const hasTooMany = (field: unknown): boolean =>
    Array.isArray(field) && field.length > limit.entries;
  const fields = Object.values(request);
  if (fields.some(hasTooMany) || itemCount(request) > limit.items) return true;
  return fields.some((entries) => Array.isArray(entries) && entries.some(hasTooManyConfigs));
}

/** The configs of one resource are validated in one step. */
function hasTooManyConfigs(entry: { readonly configs?: readonly unknown[] } | null): boolean {
  return (entry?.configs?.length ?? 0) > MAX_RECORDS_PER_USER_OP;
}

const BYTES_PER_ITEM = 160;
/** An entry of AssignReplicasToDirs has five bytes, and its result is an object. */
const ASSIGNMENT_GROWTH = 8;

/** About the memory of a decoded request and its results. `frameBytes` is its encoded size. */
export function memoryBytesOf(api: ApiName, request: object, frameBytes: number): number {
  const growth = api === "assignReplicasToDirs" ? ASSIGNMENT_GROWTH : 1;
  return growth * frameBytes + BYTES_PER_ITEM * itemCount(request);
}

/** The entries of the arrays of a request, together with the elements of the arrays inside them. */
export function itemCount(request: object): number {
  let items = 0;
  for (const entries of Object.values(request)) {
    if (!Array.isArray(entries)) continue;
    items += entries.length;
    for (const entry of entries) {
      if (typeof entry !== "object" || entry === null) break;
      items += elementCount(entry);
    }
  }
  return items;
}

/** The number of elements in the arrays of a struct. */
function elementCount(struct: object): number {
  let count = 0;
  for (const value of Object.values(struct)) if (Array.isArray(value)) count += value.length;
  return count;
}
