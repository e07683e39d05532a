/**
 * DescribeConfigs (KIP-133, KIP-226): returns the effective configs of resources, their sources and
 * synonyms.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { RESPONSE_TOO_LARGE } from "../../protocol/schema/encoded-arrays.ts";
import { parseInteger } from "../java/java-text.ts";
import { clipMessage } from "../model/decision.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type MetadataView,
} from "../model/metadata-view.ts";
import { excessSize, RESPONSE_ENTRY_BYTES } from "../model/text-size.ts";
import { topicNameRefusal } from "../model/topic-name.ts";
import { BROKER_LOGGER, type ConfigPermissions, requiredPermission } from "./config-resources.ts";
import { storedValueSteps } from "./config-validation.ts";
import { describeNodeConfigs, describeSharedBrokerConfigs } from "./describe-broker-configs.ts";
import { describeClientMetricsConfigs } from "./describe-client-metrics-configs.ts";
import { describeGroupConfigs } from "./describe-group-configs.ts";
import { describeTopicConfigs } from "./describe-topic-configs.ts";
import type { DescribedConfig } from "./described-config.ts";

type Request = RequestOf<"describeConfigs">;
type RequestedResource = Request["resources"][number];
type Response = ResponseInit<"describeConfigs">;
type Result = NonNullable<Response["results"]>[number];

const TYPES: ReadonlySet<number> = new Set([...Object.values(ConfigResource), BROKER_LOGGER]);

/** Kafka's message for a malformed request. */
const MALFORMED =
  "This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details.";

const TOO_LARGE = new Refusal(ErrorCode.POLICY_VIOLATION, RESPONSE_TOO_LARGE);

/**
 * Describes the configs as this controller sees them. Error codes for one resource:
 * INVALID_REQUEST, POLICY_VIOLATION, INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION, CLUSTER_,
 * TOPIC_ and GROUP_AUTHORIZATION_FAILED. An unknown resource type makes all of them
 * INVALID_REQUEST. Documentation is always null.
 */
export function* describeConfigs(
  { resources, includeSynonyms }: Request,
  view: MetadataView,
  permissions: ConfigPermissions,
): Steps<Response> {
  if (resources.some(({ resourceType }) => !TYPES.has(resourceType))) {
    const refusal = malformed(MALFORMED);
    return { results: resources.map((resource) => resultOf(resource, refusal)) };
  }
  const results: Result[] = [];
  const denied: Result[] = [];
  let memoryBytes = 0;
  for (const resource of resources) {
    if (results.length + denied.length > 0) yield;
    const required = requiredPermission(resource);
    if (!permissions.authorize({ operation: AclOperation.DESCRIBE_CONFIGS, ...required.on })) {
      denied.push(resultOf(resource, required.denied));
      continue;
    }
    const found = memoryBytes > SIZE.responseBytes ? TOO_LARGE : describeResource(view, resource);
    if (found instanceof Refusal) {
      results.push(resultOf(resource, found));
      continue;
    }
    const keys = new SeededSet(resource.configurationKeys);
    const configs = found
      .filter(({ name }) => keys.size === 0 || keys.has(name))
      .map((config) => (includeSynonyms ? config : { ...config, synonyms: [] }));
    results.push({ ...resultOf(resource, null), configs });
    memoryBytes += configs.reduce((sum, one) => sum + RESPONSE_ENTRY_BYTES + excessSize(one), 0);
    if (found.length > 0) yield* describingSteps(view, resource, found.length);
  }
  return { results: [...results, ...denied] };
}

/** Counts the work for one resource. All its values are parsed, even if the request selects few. */
function describingSteps(
  view: MetadataView,
  { resourceType, resourceName }: RequestedResource,
  configCount: number,
): Steps<void> {
  const stored = view.configs(resourceType as ConfigResourceType, resourceName);
  return countSteps(configCount + storedValueSteps(stored));
}

function resultOf(
  { resourceType, resourceName }: RequestedResource,
  refusal: Refusal | null,
): Result {
  return {
    errorCode: refusal?.errorCode ?? ErrorCode.NONE,
    errorMessage: clipMessage(refusal?.message ?? ""),
    resourceType,
    resourceName,
    configs: [],
  };
}

function describeResource(
  view: MetadataView,
  { resourceType, resourceName }: RequestedResource,
): DescribedConfig[] | Refusal {
  switch (resourceType) {
    case ConfigResource.TOPIC: {
      const refusal = topicNameRefusal(resourceName);
      if (refusal !== null) return refusal;
      if (view.topicByName(resourceName) !== null) return describeTopicConfigs(view, resourceName);
      return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    case ConfigResource.BROKER: {
      if (resourceName === "") return describeSharedBrokerConfigs(view);
      const { nodeId } = view.node;
      const expected = `expected ${nodeId} or empty string,`;
      return nodeNameRefusal(resourceName, { nodeId, expected }) ?? describeNodeConfigs(view);
    }
    case ConfigResource.CLIENT_METRICS:
      if (resourceName !== "") return describeClientMetricsConfigs(view, resourceName);
      return malformed("Client metrics subscription name must not be empty");
    case ConfigResource.GROUP:
      if (resourceName !== "") return describeGroupConfigs(view, resourceName);
      return malformed("Group name must not be empty");
    default: {
      if (resourceName === "") return malformed("Broker id must not be empty");
      const { nodeId } = view.node;
      // A controller has no loggers.
      return nodeNameRefusal(resourceName, { nodeId, expected: `expected ${nodeId}` }) ?? [];
    }
  }
}

/** A controller describes only its own configs. Error code: INVALID_REQUEST. */
function nodeNameRefusal(
  name: string,
  { nodeId, expected }: { readonly nodeId: number; readonly expected: string },
): Refusal | null {
  const id = parseInteger(name, "INT");
  if (id === null) return malformed(`Broker id must be an integer, but it is: ${name}`);
  if (Number(id) === nodeId) return null;
  return malformed(`Unexpected broker id, ${expected} but received ${name}`);
}

function malformed(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}
