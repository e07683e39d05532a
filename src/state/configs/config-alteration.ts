/** Validates changes of the configs of one resource. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import { ELR_FEATURE } from "../features/features.ts";
import { MetadataVersion } from "../features/metadata-version.ts";
import { parseInteger, splitAtCommas, trimJava } from "../java/java-text.ts";
import { MAX_RECORDS_PER_USER_OP } from "../model/decision.ts";
import { isLongName, NAME_TOO_LONG } from "../model/long-names.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { topicNameRefusal } from "../model/topic-name.ts";
import { CLIENT_METRICS_CONFIGS, clientMetricsRefusal } from "./client-metrics-config.ts";
import { type ConfigKey, invalidConfig } from "./config-key.ts";
import type { ConfigResourceName } from "./config-records.ts";
import { isTooLong, sizeRefusal, topicConfigRefusal, VALUE_TOO_LONG } from "./config-validation.ts";
import { controllerConfigProblem } from "./controller-configs.ts";
import { GROUP_CONFIGS, groupConfigRefusal } from "./group-config.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

export interface ConfigChange {
  readonly name: string;
  /** Null for a config that is deleted. */
  readonly value: string | null;
}

interface ConfigAlteration extends ConfigResourceName {
  /** In the order in which the records are written. */
  readonly changes: readonly ConfigChange[];
}

interface AlterationContext {
  /**
   * True when a broker has forwarded the request, after validating the configs that concern itself.
   */
  readonly forwarded: boolean;
}

const namesOf = (keys: readonly ConfigKey[]) => new Set(keys.map(({ name }) => name));

/**
 * The valid config names for each resource type. Brokers have no entry, as they accept any name.
 */
const KNOWN_NAMES = new Map<number, ReadonlySet<string>>([
  [ConfigResource.TOPIC, namesOf(TOPIC_CONFIGS)],
  [ConfigResource.GROUP, namesOf(GROUP_CONFIGS)],
  [ConfigResource.CLIENT_METRICS, namesOf(CLIENT_METRICS_CONFIGS)],
]);

/**
 * A resource's stored configs. Except for brokers, names that Kafka does not define are left out.
 */
export function knownConfigs(
  view: MetadataView,
  { resourceType, resourceName }: ConfigResourceName,
): ReadonlyMap<string, string> {
  const configs = view.configs(resourceType, resourceName);
  if (configs.size === 0) return configs;
  const known = KNOWN_NAMES.get(resourceType);
  if (known === undefined || [...configs.keys()].every((name) => known.has(name))) return configs;
  return new Map([...configs].filter(([name]) => known.has(name)));
}

/**
 * Validates the changes of one resource. Error codes: INVALID_CONFIG, INVALID_REQUEST,
 * INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION, BROKER_ID_NOT_REGISTERED, POLICY_VIOLATION.
 */
export function alterationRefusal(
  view: MetadataView,
  alteration: ConfigAlteration,
  context: AlterationContext,
): Refusal | null {
  const before = knownConfigs(view, alteration);
  const after = new SeededMap(before);
  for (const change of alteration.changes) {
    const problem = changeProblem(view, alteration, change, { ...context, before });
    if (problem !== null) return invalidConfig(problem);
    if (change.value === null) after.delete(change.name);
    else after.set(change.name, change.value);
  }
  const configs = { before, after };
  return (
    longNameRefusal(alteration, before) ??
    resourceRefusal(view, alteration, configs) ??
    growthRefusal(alteration, configs)
  );
}

interface ChangeContext extends AlterationContext {
  readonly before: ReadonlyMap<string, string>;
}

/** Checks one change independently of the others. */
function changeProblem(
  view: MetadataView,
  { resourceType, resourceName }: ConfigResourceName,
  { name, value }: ConfigChange,
  { before, forwarded }: ChangeContext,
): string | null {
  if (resourceType === ConfigResource.BROKER && name === "min.insync.replicas") {
    const elrEnabled = view.featureLevel(ELR_FEATURE) > 0;
    if (elrEnabled && resourceName !== "") {
      return "Broker-level min.insync.replicas cannot be altered while ELR is enabled.";
    }
    if (elrEnabled && value === null) {
      return "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.";
    }
  }
  if (resourceType === ConfigResource.BROKER && name === CORDONED) {
    if (view.metadataVersion() < MetadataVersion.CORDONED_LOG_DIRS) {
      return "The cordoned.log.dirs configuration value cannot be set because it requires metadata.version >= 4.3-IV0";
    }
    // Only the broker knows its directories. Unless it has validated and forwarded the request, we
    // can only allow removals from the list.
    if (!forwarded && !isSubset(value, before.get(CORDONED))) {
      return "When updating cordoned.log.dirs via controllers,  the new value must be a subset of the current configuration value.";
    }
  }
  if (value === null) return null;
  if (isTooLong(value)) return VALUE_TOO_LONG;
  const nodeId = resourceType === ConfigResource.BROKER ? parseInteger(resourceName, "INT") : null;
  return nodeId === null ? null : controllerConfigProblem(view, Number(nodeId), name);
}

const CORDONED = "cordoned.log.dirs";

function isSubset(value: string | null, current: string | undefined): boolean {
  if (value === null || trimJava(value) === "") return true;
  const allowed = new SeededSet(current === undefined ? [] : splitAtCommas(trimJava(current)));
  return splitAtCommas(trimJava(value)).every((item) => allowed.has(item));
}

interface BeforeAndAfter {
  readonly before: ReadonlyMap<string, string>;
  readonly after: ReadonlyMap<string, string>;
}

function resourceRefusal(
  view: MetadataView,
  { resourceType, resourceName }: ConfigResourceName,
  { before, after }: BeforeAndAfter,
): Refusal | null {
  switch (resourceType) {
    case ConfigResource.TOPIC: {
      if (resourceName === "") return malformed("Default topic resources are not allowed.");
      const refusal = topicNameRefusal(resourceName) ?? topicConfigRefusal(view, after, before);
      if (refusal !== null) return refusal;
      if (view.topicByName(resourceName) !== null) return null;
      const message = `The topic '${resourceName}' does not exist.`;
      return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
    }
    case ConfigResource.BROKER:
      return brokerRefusal(view, resourceName);
    case ConfigResource.CLIENT_METRICS:
      return clientMetricsRefusal(resourceName, after);
    case ConfigResource.GROUP:
      if (resourceName === "") return malformed("Default group resources are not allowed.");
      return groupConfigRefusal(view, after);
  }
}

/**
 * Refuses overlong names, except for configs that already exist, such as imported ones. Even a
 * deletion is checked, because deleting a broker config that is not set still writes a record.
 */
function longNameRefusal(
  { resourceType, resourceName, changes }: ConfigAlteration,
  before: ReadonlyMap<string, string>,
): Refusal | null {
  const added = changes.filter(({ name }) => !before.has(name));
  if (added.length === 0 || resourceType === ConfigResource.TOPIC) return null;
  const isLong = isLongName(resourceName) || added.some(({ name }) => isLongName(name));
  return isLong ? new Refusal(ErrorCode.POLICY_VIOLATION, NAME_TOO_LONG) : null;
}

/**
 * A broker accepts any config name, and we read all its configs without a pause, so their number
 * needs a limit. Kafka defines about 350.
 */
const MAX_BROKER_CONFIGS = 1000;

function growthRefusal(
  { resourceType, changes }: ConfigAlteration,
  { before, after }: BeforeAndAfter,
): Refusal | null {
  // With too many changes, the limit on records refuses the whole request, as in Kafka.
  if (changes.length > MAX_RECORDS_PER_USER_OP) return null;
  const tooLarge = sizeRefusal(resourceType, after, before);
  if (tooLarge !== null) return tooLarge;
  if (after.size <= Math.max(MAX_BROKER_CONFIGS, before.size)) return null;
  const message = `Cannot set more than ${MAX_BROKER_CONFIGS} configs for one broker or as the default of all. Delete others first.`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}

/** Checks that a broker resource names a known node. The empty name stands for all brokers. */
function brokerRefusal(view: MetadataView, name: string): Refusal | null {
  if (name === "") return null;
  const id = parseInteger(name, "INT");
  if (id === null) return malformed("Unable to parse broker name as a base 10 number.");
  if (id < 0n) return malformed("Invalid negative broker ID.");
  const nodeId = Number(id);
  const isKnown =
    view.broker(nodeId) !== null ||
    view.controllers().some(({ controllerId }) => controllerId === nodeId);
  if (isKnown) return null;
  return new Refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, `No node with id ${nodeId} found.`);
}

function malformed(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}
