/** Builds the response to a request that fails as a whole, in the form of each API. */

import { ErrorCode, errorText } from "../../../base/error-code.ts";
import { SeededSet } from "../../../base/seeded-keys.ts";
import { APIS, type ApiName, type RequestOf } from "../../../protocol/apis.ts";
import { itemCount } from "./request-size.ts";

const MAX_REPEATED_MESSAGES = 25_000;

const FIRST_DELETE_TOPICS_WITH_IDS = 6;
const FIRST_FETCH_WITH_ERROR = 7;
const FIRST_TOKEN_WITH_REQUESTER = 3;
const FIRST_FETCH_WITH_IDS = 13;

interface ErrorFields {
  readonly errorCode: number;
  /** Null for internal errors, whose message is not disclosed. */
  readonly errorMessage: string | null;
}

type ErrorBodies = {
  readonly [N in ApiName]?: (request: RequestOf<N>, error: ErrorFields, version: number) => object;
};

/** The APIs whose error response needs more than a top-level code and message. */
const ERROR_BODIES: ErrorBodies = {
  fetch: (request, { errorCode }, version) => fetchError(request, errorCode, version),
  createTopics: ({ topics }, error) => ({ topics: topics.map(({ name }) => ({ name, ...error })) }),
  deleteTopics: ({ topics, topicNames }, { errorCode }, version) => ({
    responses:
      version < FIRST_DELETE_TOPICS_WITH_IDS
        ? topicNames.map((name) => ({ name, errorCode }))
        : topics.map(({ name, topicId }) => ({ name, topicId, errorCode })),
  }),
  createPartitions: ({ topics }, error) => ({
    results: topics.map(({ name }) => ({ name, ...error })),
  }),
  alterConfigs: ({ resources }, error) => resourceErrors(resources, error),
  incrementalAlterConfigs: ({ resources }, error) => resourceErrors(resources, error),
  describeConfigs: ({ resources }, error) => ({
    results: resources.map(({ resourceType, resourceName }) => ({
      resourceType,
      resourceName,
      configs: [],
      ...error,
    })),
  }),
  createAcls: ({ creations }, error) => ({ results: creations.map(() => error) }),
  deleteAcls: ({ filters }, error) => ({ filterResults: filters.map(() => error) }),
  alterClientQuotas: ({ entries }, error) => ({
    entries: entries.map(({ entity }) => ({ entity, ...error })),
  }),
  alterUserScramCredentials: ({ deletions, upsertions }, error) => {
    const users = new SeededSet([...deletions, ...upsertions].map(({ name }) => name));
    return { results: [...users].sort().map((user) => ({ user, ...error })) };
  },
  createDelegationToken: (_request, { errorCode }, version) =>
    anonymousTokenError(errorCode, version),
  electLeaders: ({ topicPartitions }, error, version) => ({
    ...(version >= 1 ? { errorCode: error.errorCode } : {}),
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, ...error })),
    })),
  }),
  alterPartitionReassignments: ({ topics }, error) => ({
    ...error,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
    })),
  }),
  listPartitionReassignments: ({ topics }, error) => ({
    ...error,
    topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    })),
  }),
  describeQuorum: (_request, error, version) =>
    version >= 2 ? error : { errorCode: error.errorCode },
};

/** APIs that respond with the generic text of the error code, not with a message of their own. */
const APIS_WITH_GENERIC_ERROR_TEXT: ReadonlySet<ApiName> = new Set([
  "describeQuorum",
  "alterClientQuotas",
  "controllerRegistration",
  "addRaftVoter",
  "removeRaftVoter",
]);

/** The response body of `api` with the error wherever Kafka puts it. */
export function errorResponse(
  api: ApiName,
  version: number,
  request: object,
  errorCode: number,
  message: string,
): object {
  const isInternal = errorCode === ErrorCode.UNKNOWN_SERVER_ERROR;
  const errorMessage = APIS_WITH_GENERIC_ERROR_TEXT.has(api)
    ? (errorText(errorCode) ?? message)
    : isInternal
      ? null
      : message;
  // With many entries, leave out the message. Repeating it for each would make the response far
  // larger than the request.
  const hasManyEntries = itemCount(request) > MAX_REPEATED_MESSAGES;
  const error = { errorCode, errorMessage: hasManyEntries ? null : errorMessage };
  const errorBody = ERROR_BODIES[api];
  if (errorBody !== undefined) return errorBody(request as never, error, version);
  const { fields } = APIS[api].response;
  if (!("errorCode" in fields)) return {};
  return "errorMessage" in fields ? error : { errorCode };
}

/** Kafka responds with the anonymous principal when it has not determined the requester. */
function anonymousTokenError(errorCode: number, version: number): object {
  const requester = {
    tokenRequesterPrincipalType: "User",
    tokenRequesterPrincipalName: "ANONYMOUS",
  };
  return {
    errorCode,
    principalType: "User",
    principalName: "ANONYMOUS",
    ...(version >= FIRST_TOKEN_WITH_REQUESTER ? requester : {}),
    issueTimestampMs: -1n,
    expiryTimestampMs: -1n,
    maxTimestampMs: -1n,
  };
}

function resourceErrors(
  resources: readonly { readonly resourceType: number; readonly resourceName: string }[],
  error: ErrorFields,
): object {
  return {
    responses: resources.map(({ resourceType, resourceName }) => ({
      resourceType,
      resourceName,
      ...error,
    })),
  };
}

/**
 * Fetches with topic names have the error in each partition; fetches with topic ids (KIP-516) have
 * it at the top.
 */
function fetchError(request: RequestOf<"fetch">, errorCode: number, version: number): object {
  const { sessionId, topics } = request;
  if (version >= FIRST_FETCH_WITH_IDS) return { errorCode, sessionId };
  const responses = topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1n,
      records: new Uint8Array(0),
    })),
  }));
  return version >= FIRST_FETCH_WITH_ERROR ? { errorCode, sessionId, responses } : { responses };
}
