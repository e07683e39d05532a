/**
 * IncrementalAlterConfigs (KIP-339): sets and deletes single configs, and appends to and subtracts
 * from lists.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { HashedMap } from "../java/hashed-map.ts";
import { splitJava } from "../java/java-text.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { brokerListDefault } from "./broker-config.ts";
import type { ConfigChange } from "./config-alteration.ts";
import { invalidConfig } from "./config-key.ts";
import type { ConfigResourceName } from "./config-records.ts";
import {
  alterConfigsResult,
  BROKER_LOGGER,
  ConfigOperation,
  loggerRefusal,
} from "./config-resources.ts";
import {
  type AlterConfigsContext,
  decideAlterations,
  type PlannedChanges,
} from "./decide-alterations.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

type Request = RequestOf<"incrementalAlterConfigs">;

interface RequestedConfig extends ConfigChange {
  readonly configOperation: number;
}

/**
 * Error codes for one resource: UNSUPPORTED_VERSION, INVALID_REQUEST, INVALID_CONFIG,
 * INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION, BROKER_ID_NOT_REGISTERED, CLUSTER_, TOPIC_
 * and GROUP_AUTHORIZATION_FAILED. For all resources: POLICY_VIOLATION.
 */
export function* decideIncrementalAlterConfigs(
  request: Request,
  view: MetadataView,
  context: AlterConfigsContext,
): Steps<Decision<ResponseInit<"incrementalAlterConfigs">>> {
  const loggers = request.resources.filter(({ resourceType }) => resourceType === BROKER_LOGGER);
  const others = request.resources.filter(({ resourceType }) => resourceType !== BROKER_LOGGER);
  const loggerContext = { nodeId: view.node.nodeId, permissions: context.permissions };
  const loggerResults = yield* mapSteps(loggers, (logger) =>
    alterConfigsResult(logger, loggerRefusal(logger, loggerContext)),
  );
  const decision = yield* decideAlterations(others, view, {
    ...context,
    validateOnly: request.validateOnly,
    plan: (resource, configs) => plan(view, resource, configs),
  });
  if (decision instanceof Refusal) {
    const responses = request.resources.map((resource) => alterConfigsResult(resource, decision));
    return responseOnly({ responses });
  }
  const responses = [...decision.responses, ...loggerResults];
  return {
    records: decision.records,
    atomic: true,
    groups: decision.groups,
    response: { responses },
  };
}

/** The changes of one resource, in the order in which Kafka applies them. */
function plan(
  view: MetadataView,
  resource: ConfigResourceName,
  configs: readonly RequestedConfig[],
): PlannedChanges {
  // If a name is repeated, the last operation wins.
  const requested = new HashedMap<RequestedConfig>();
  for (const config of configs) {
    const refusal = operationRefusal(config);
    if (refusal !== null) return refusal;
    requested.set(config.name, config);
  }
  // Include configs that newer Kafka releases no longer define. Older brokers still use them, so it
  // must be possible to delete them.
  const configured = view.configs(resource.resourceType, resource.resourceName);
  const changes: ConfigChange[] = [];
  for (const { name, configOperation, value } of requested.values()) {
    const current = configured.get(name) ?? null;
    let changed = configOperation === ConfigOperation.DELETE ? null : value;
    if (changed !== null && configOperation !== ConfigOperation.SET) {
      const list = changedList(resource, { name, configOperation, value: changed }, current);
      if (list instanceof Refusal) return list;
      changed = list;
    }
    // A config record makes brokers reload their key and trust stores, even if the value is
    // unchanged (KAFKA-14136).
    if (changed === current && resource.resourceType !== ConfigResource.BROKER) continue;
    changes.push({ name, value: changed });
  }
  return changes;
}

/**
 * Only DELETE can do without a value. Kafka 4.4's controller takes a SET of null for a deletion,
 * which can silently shorten a topic's retention (KAFKA-21785).
 */
function operationRefusal({ name, configOperation, value }: RequestedConfig): Refusal | null {
  if (!OPERATIONS.has(configOperation))
    return new Refusal(ErrorCode.INVALID_REQUEST, `Unknown operation type ${configOperation}`);
  if (value !== null || configOperation === ConfigOperation.DELETE) return null;
  return new Refusal(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${name}`);
}

/**
 * Applies APPEND or SUBTRACT to a list. Error code: INVALID_CONFIG when the config is not a list.
 */
function changedList(
  { resourceType }: ConfigResourceName,
  { name, configOperation, value }: RequestedConfig & { readonly value: string },
  current: string | null,
): string | Refusal {
  const isAppend = configOperation === ConfigOperation.APPEND;
  const defaultValue = listDefault(resourceType, name);
  if (defaultValue === null) {
    const operation = isAppend ? "APPEND" : "SUBTRACT";
    return invalidConfig(`Can't ${operation} to key ${name} because its type is not LIST.`);
  }
  const items = splitJava(current ?? defaultValue, ",").filter((item) => item !== "");
  const requested = splitJava(value, ",");
  return (isAppend ? appended(items, requested) : without(items, requested)).join(",");
}

/** Appends the items that the list does not contain yet. */
function appended(items: readonly string[], requested: readonly string[]): string[] {
  const known = new SeededSet(items);
  return [...items, ...new SeededSet(requested.filter((item) => !known.has(item)))];
}

/** Removes the first occurrence of each item, once for each time that the request names it. */
function without(items: readonly string[], requested: readonly string[]): string[] {
  const counts = new SeededMap<string, number>();
  for (const item of requested) counts.set(item, (counts.get(item) ?? 0) + 1);
  return items.filter((item) => {
    const count = counts.get(item) ?? 0;
    if (count > 0) counts.set(item, count - 1);
    return count === 0;
  });
}

const OPERATIONS: ReadonlySet<number> = new Set(Object.values(ConfigOperation));

const TOPIC_LISTS: ReadonlyMap<string, string> = new Map(
  TOPIC_CONFIGS.filter(({ type }) => type === "LIST").map((key) => [key.name, key.default ?? ""]),
);

/**
 * The default of a LIST config; null for other configs, and for resources whose lists Kafka does
 * not change incrementally.
 */
function listDefault(type: number, name: string): string | null {
  if (type === ConfigResource.TOPIC) return TOPIC_LISTS.get(name) ?? null;
  return type === ConfigResource.BROKER ? brokerListDefault(name) : null;
}
